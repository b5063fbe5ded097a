package rand

import "runtime"

// A labSource belongs to a package-level generator. In a run, its numbers follow from the run's
// seed.
type labSource struct{ Source }

func labWrap(src Source) Source {
	switch src.(type) {
	case *PCG, *ChaCha8:
		if runtime.LabInInit() {
			return labSource{src}
		}
	}
	return src
}

func (s labSource) Uint64() uint64 {
	own := s.Source.Uint64() // in any case, so that the race detector sees unguarded use
	if runtime.LabRun() != 0 {
		return runtime.LabNumber()
	}
	return own
}
