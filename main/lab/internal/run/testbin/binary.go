package testbin

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/instrument"
	"6.824/main/lab/internal/run/sandbox"
)

// A Binary is a compiled test binary, together with the settings for running it. Methods that
// change a setting return a modified copy.
type Binary struct {
	Path    string   // path of the executable
	Dir     string   // working directory, which is the package's directory as with "go test"
	Package string   // import path of the package
	Race    bool     // whether the binary was built with -race
	Scratch string   // directory for temporary files
	Flags   []string // additional flags for every run
	Env     []string // additional environment variables
	Cores   int      // GOMAXPROCS of each process; 0 means 1

	// TraceDir is the directory for the traces and case files of failures. The value "" selects
	// labtest's default, and os.DevNull turns them off.
	TraceDir string
	// ReproTemplate is the command that reproduces a failure, with the placeholders {scenario} and
	// {seed}. If it is "", reports show a "go test" command.
	ReproTemplate string

	// The next fields record how the binary was built, so that a [Case] can build it again.
	CodeDir   string // directory of the code under test, if that is outside this module
	ModuleDir string // directory of the user's module
	OwnTests  bool   // whether the tests are those in the student's repository (flag -own)
	Stalls    bool   // whether the simulator may delay goroutines (flag -stalls)
	Year      int    // year of the MIT course whose tests are used (flag -year), or 0
	Graded    bool   // whether the code is a submission that "lab grade" built from a copy

	// DisabledFeatures lists the features, such as snapshots, that the tests must not use.
	DisabledFeatures []contract.Part
	// SuppressedFeatures is the subset of DisabledFeatures that the code implements. Disabling any
	// other feature does not affect a run.
	SuppressedFeatures []contract.Part
	// ExtraFaults describes extra faults for every run, in the syntax of the flag -inject.
	ExtraFaults string
	// LabNumber is the lab's number in the student's year. See [contract.NumberVariable].
	LabNumber string

	// MemoryLimit, if positive, is the number of bytes that a process may allocate, on systems for
	// which [LimitsMemory] is true. It also turns on a limit for file sizes. It is ignored with
	// the race detector, which needs too much memory.
	MemoryLimit int64
	// Sandbox, if not nil, runs each process. It is set for a submission that is being graded.
	Sandbox *sandbox.Box
	// Sealed makes each process sign its suite's scenarios and results. No others are believed.
	Sealed bool
	// StockRuntime is true if the binary has Go's unmodified runtime in place of the seeded one.
	StockRuntime bool

	// Blocks lists the instrumented blocks of the user's code. The coverage data in
	// [contract.Result.Ran] identifies blocks of this list.
	Blocks []instrument.Block
	// SharedVarsNote, if not zero, warns of global variables that the code's servers share in the
	// simulator, but not in the course's tests.
	SharedVarsNote contract.Message

	// BuildWithoutRace, if not nil, builds the same tests without -race and returns their path.
	BuildWithoutRace func() (string, error)
	// noRacePath, if not "", is executed instead of Path. Path still identifies the tests.
	noRacePath string
}

// IsRaceRun reports whether the binary was requested with -race, even if
// [Binary.WithoutDetector] has since removed the detector.
func (b Binary) IsRaceRun() bool { return b.Race || b.noRacePath != "" }

// WithoutDetector calls [Binary.BuildWithoutRace], and returns a copy that runs the resulting
// executable, without the race detector.
func (b Binary) WithoutDetector() (Binary, error) {
	path, err := b.BuildWithoutRace()
	b.noRacePath = path
	b.Race = false
	b.BuildWithoutRace = nil

	const flag = " -race"
	if i := strings.LastIndex(b.ReproTemplate, flag); i >= 0 {
		b.ReproTemplate = b.ReproTemplate[:i] + b.ReproTemplate[i+len(flag):]
	}
	return b, err
}

// withFlag returns a copy that passes one more flag to every run.
func (b Binary) withFlag(flag string) Binary {
	b.Flags = append(slices.Clone(b.Flags), flag)
	return b
}

// WithTracing returns a copy that writes a trace of every run to dir.
func (b Binary) WithTracing(dir string) Binary { return b.withFlag("-lab.trace=" + dir) }

// WithFaults returns a copy that injects extra faults into every run.
func (b Binary) WithFaults(faults fault.Added) Binary {
	b.ExtraFaults = faults.String()
	if b.ExtraFaults == "" {
		return b
	}
	if b.ReproTemplate != "" {
		b.ReproTemplate += " -inject " + shell.Quote(b.ExtraFaults)
	}
	return b.withFlag("-lab.inject=" + b.ExtraFaults)
}

// NameInYear returns the name of a scenario in the student's year: TestBackup2B may be
// TestBackup3B.
func (b Binary) NameInYear(name string) string {
	return syllabus.Renumbered(name, b.LabNumber)
}

// ReproCommand returns a shell command that runs one seed of test from anywhere in the module.
func (b Binary) ReproCommand(test string, seed int64) string {
	seedText := strconv.FormatInt(seed, 10)
	if b.ReproTemplate != "" {
		scenario := shell.Quote(b.NameInYear(path.Base(test)))
		placeholders := strings.NewReplacer("{scenario}", scenario, "{seed}", seedText)
		return placeholders.Replace(b.ReproTemplate)
	}

	goTest := "go test"
	if b.Race {
		goTest += " -race"
	}
	args := []string{b.Package, "-run", RunPattern(test), "-lab.seed=" + seedText}
	if b.ExtraFaults != "" {
		args = append(args, "-lab.inject="+b.ExtraFaults)
	}
	return goTest + " " + shell.Join(args...)
}
