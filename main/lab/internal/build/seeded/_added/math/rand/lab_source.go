package rand

import "runtime"

func init() { runtime.LabBeforeRun(func() { globalRandGenerator.Store(nil) }) }

// A labSource belongs to a package-level generator. In a run, its numbers follow from the run's
// seed, unless that run has seeded it.
type labSource struct {
	*rngSource
	seededIn uint64
}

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
	own := s.rngSource.Uint64() // in any case, so that the race detector sees unguarded use
	if run := runtime.LabRun(); run != 0 && run != s.seededIn {
		return runtime.LabNumber()
	}
	return own
}
