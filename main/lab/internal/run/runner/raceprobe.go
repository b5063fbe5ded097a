package runner

// The race detector makes a seed several times slower, yet finds very few races unless the
// scenario is designed to expose them (Scenario.Races). With [Options.RaceFirstSeedOnly], each
// other scenario runs only its first seed with the detector. That seed is called the race probe.
//
// If the probe passes, the other seeds use a second build without the detector. If it fails, they
// keep the detector, so that all failures of a job come from the same build.

// breakEvenSeeds is the number of seeds up to which a second build costs more than it saves.
const breakEvenSeeds = 20

// planRaceProbes chooses the jobs that begin with a race probe. It runs before the workers start.
func (s *scheduler) planRaceProbes() {
	var eligible []*jobState
	seedsWithoutDetector := 0
	for _, state := range s.jobs {
		job := state.tally.Job
		canDropDetector := job.Binary.BuildWithoutRace != nil && !job.Scenario.Races
		if canDropDetector && job.Seeds > 1 && state.startedSeeds == 0 {
			eligible = append(eligible, state)
			seedsWithoutDetector += job.Seeds - 1
		}
	}
	if seedsWithoutDetector <= breakEvenSeeds {
		return
	}
	for _, state := range eligible {
		state.awaitsRaceProbe = true
	}
}

// finishRaceProbe chooses the binary for the remaining seeds of a job, and lets them start. No
// batch of the job is running at this point.
func (s *scheduler) finishRaceProbe(state *jobState) {
	s.mu.Lock()
	binary := state.tally.Job.Binary
	passed := state.tally.Failed == 0 && !state.tally.Stopped
	s.mu.Unlock()

	// Building is slow, so the lock is not held. If the build fails, the job keeps the detector.
	if passed {
		if faster, err := binary.WithoutDetector(); err == nil {
			binary = faster
		}
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	state.tally.Job.Binary = binary
	state.awaitsRaceProbe = false
}
