package rand

import "runtime"

// init arranges for the global generator to be discarded before each test run, so that a call to
// Seed in one run does not affect the next.
func init() { runtime.LabBeforeRun(func() { globalRandGenerator.Store(nil) }) }

// A labSource wraps the source of a generator that was created during package initialization, and
// is therefore shared by all test runs. During a run, it returns numbers derived from the run's
// seed, unless that run has called Seed.
type labSource struct {
	*rngSource
	seededIn uint64 // the ID of the run that last called Seed, or 0
}

// labWrap wraps src in a labSource if src is the standard source and packages are being
// initialized. Otherwise it returns src.
func labWrap(src Source) Source {
	if rng, ok := src.(*rngSource); ok && runtime.LabInInit() {
		return &labSource{rngSource: rng}
	}
	return src
}

func (s *labSource) Seed(seed int64) {
	s.seededIn = runtime.LabRun()
	s.rngSource.Seed(seed)
}

func (s *labSource) Int63() int64 { return int64(s.Uint64() & rngMask) }

func (s *labSource) Uint64() uint64 {
	// Always advance the wrapped source, so that the race detector reports unsynchronized use.
	own := s.rngSource.Uint64()
	if run := runtime.LabRun(); run != 0 && run != s.seededIn {
		return runtime.LabNumber()
	}
	return own
}
