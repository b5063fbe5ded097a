package rand

import "runtime"

// A labSource wraps the source of a generator that was created during package initialization, and
// is therefore shared by all test runs. During a run, it returns numbers derived from the run's
// seed, so that one run does not affect the next.
type labSource struct{ Source }

// labWrap wraps src in a labSource if src is one of the standard sources and packages are being
// initialized. Otherwise it returns src.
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
	// Always advance the wrapped source, so that the race detector reports unsynchronized use.
	own := s.Source.Uint64()
	if runtime.LabRun() != 0 {
		return runtime.LabNumber()
	}
	return own
}
