package labtest

// An Option adapts a suite to the implementation under test. All suites accept the same options.
type Option func(*Suite)

// MayDiffer allows two runs of one seed to differ. It is for implementations that use other
// sources of randomness than the one that the suite provides. Their failures may not be
// reproducible.
func MayDiffer() Option { return func(s *Suite) { s.MayDiffer = true } }

// MayLeak tolerates goroutines that are still blocked long after their server's Kill method was
// called. Many students' solutions leak such goroutines.
func MayLeak() Option { return func(s *Suite) { s.MayLeak = true } }

// Learners declares that the code was written for the MIT course. It implies [MayDiffer] and
// [MayLeak]. Seeds run one at a time, so that each run can seed the global source of math/rand.
// That seeding works only if the test file has the directive //go:debug randseednop=0.
func Learners() Option {
	return func(s *Suite) {
		s.MayDiffer = true
		s.MayLeak = true
		s.isCourseCode = true
	}
}

// Seeds limits each scenario to at most n seeds. The flag -lab.seeds overrides the limit.
func Seeds(n int) Option { return func(s *Suite) { s.maxSeeds = n } }

// FewSeeds is like [Seeds], but exempts the scenarios that inject long delays into goroutines
// (sim.LongStalls). Those scenarios need many seeds to find a bug, and a plain go test skips them
// anyway.
func FewSeeds(n int) Option {
	return func(s *Suite) {
		s.maxSeeds = n
		s.keepLongStallSeeds = true
	}
}

// Strict treats the code under test as the suite's reference implementation, by clearing
// [Suite.Foreign]. A run then fails if it misses a quota of its scenario, such as a minimum number
// of elections. Quotas are tuned to the reference implementation, so without this option such a
// run is only reported as "could not be tried".
func Strict() Option { return func(s *Suite) { s.Foreign = false } }
