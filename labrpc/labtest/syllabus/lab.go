// Package syllabus describes the course as data: its labs, its years, and how each year numbers
// parts and tests. The test kit, the lab command, grading, skeletons and handouts all read it.
// It is not a stable API.
//
// A lab is a row of [Labs], and what is special about it is a field of that row. An edition of the
// course is a row of [Years]. What each part is worth is in grading's parts.yaml, which teachers
// replace.
package syllabus

import (
	"cmp"
	"path"
	"slices"
	"strings"
)

// A Kind says what the machines of a lab are.
type Kind int

// The kinds of labs. A name that is no lab has the kind 0.
const (
	Service       Kind = iota + 1 // a server that is not replicated, and its clients
	Raft                          // the peers of a Raft
	ServiceOnRaft                 // the replicas of a service, each with a Raft
	MapReduce                     // processes that share files, and use neither labrpc nor labgob
	Ledger                        // the nodes of a proof-of-work ledger
)

// A Lab is an assignment with a suite of tests.
type Lab struct {
	Name string // on the command line
	Kind Kind
	// VariantOf names the lab whose assignment and parts apply, if this one is the same lab with
	// the API of other years.
	VariantOf string
	Next      string   // the lab that a learner takes next: see main/docs/labs.md
	BuildsOn  []string // the labs whose solutions the skeleton imports

	// Number is the lab's number in the names of our parts and tests, as 2 is in TestBackup2B. A
	// [Year] may give it another.
	Number string
	// From and Until are the first and the last year in which the course has a lab of this name.
	// A lab without From is not the course's, and one without Until still is.
	From, Until int

	Suite     string // the import path of the tests
	reference string // see [Lab.Reference]
	// Small is the import path of the small solution that "lab run -compare" measures, and
	// SmallTest is the function that runs the suite on it.
	Small, SmallTest string
	IsSharded        bool
	// Features are what a run of some of the tests may leave out. Each is a contract.Part, or the
	// name of a part.
	Features []string
	// Optional maps an ability that only some years require to the test that requires it.
	Optional map[string]string
	// OtherParts maps a test to the letter of its part in the course, where ours has another.
	OtherParts map[string]string

	// Solutions are patterns for the packages that a submission must not import, not even
	// indirectly. MayImport is allowed although it imports one of them.
	Solutions []string
	MayImport string

	Code    Code
	Handout Handout
}

// Code says how a suite finds and calls code that was written for the course. It is zero for a lab
// whose suite takes no such code.
type Code struct {
	OtherDir   string   // the lab's folder in the years in which that is not its name
	Companions []string // further packages of the student's that the suite needs
	MarksRepo  bool     // whether the lab's folder shows that the one above is a course's
	// WithTester names the lab that a package of this name is if it imports the course's tester1.
	WithTester string
	// NeedsNoTester marks a lab since 2025 that can be written without that import.
	NeedsNoTester bool
	// Essential is a method that every test needs. While it is a stub, the lab is not started.
	Essential string

	Run string // the suite's function that takes the constructors; "" is RunCourse
	// Constructors is the Go source of that function's arguments. Constructors2026, if it is set,
	// replaces it for code with the API of 2026.
	Constructors, Constructors2026 string
	// Stricter names an ability of the suite that only a module from "lab new" must have.
	Stricter    string
	RegistersOp bool // whether the course's tests register the student's type Op with labgob
}

// A Handout says which of our code a student of the lab gets.
type Handout struct {
	Solved  []string // the other labs whose solutions the skeleton or the suite needs
	Support []string // packages that are needed in full, with those below them
	// Stubbed are the functions of the suite that lose their bodies, because they only test the
	// reference, and would pull it in. The name of a type stands for all its methods.
	Stubbed    []string
	Playground []string // the folders that "lab play -code" needs
	// Servers are the packages of the lab's own solution that have RPC handlers, which are called
	// through reflection. They are patterns, as the go command takes them.
	Servers []string
}

// Of returns the lab of that name, or the zero Lab.
func Of(name string) Lab {
	return find(func(lab Lab) bool { return lab.Name == name })
}

// WithReference returns the lab whose reference has that import path, or the zero Lab.
func WithReference(importPath string) Lab {
	return find(func(lab Lab) bool { return lab.Reference() == importPath })
}

func find(matches func(Lab) bool) Lab {
	if i := slices.IndexFunc(Labs, matches); i >= 0 {
		return Labs[i]
	}
	return Lab{}
}

// Base returns the lab that name is a variant of, or else name.
func Base(name string) string { return cmp.Or(Of(name).VariantOf, name) }

// Normalize replaces a lab's former name with today's, in an argument such as "shardmaster/Basic".
func Normalize(arg string) string {
	name, _, _ := strings.Cut(arg, "/")
	if today, ok := formerNames[name]; ok {
		return today + arg[len(name):]
	}
	return arg
}

// Reference returns the import path of our full solution.
func (l Lab) Reference() string { return cmp.Or(l.reference, path.Dir(l.Suite)) }

// IsNested reports whether the suite is in the module 6.5840, as those of the labs since 2024 are.
func (l Lab) IsNested() bool { return strings.HasPrefix(l.Suite, "6.5840/") }

// TakesCourseCode reports whether the suite runs on a repository of the course.
func (l Lab) TakesCourseCode() bool { return l.Code.Constructors != "" }

// Predecessor returns the lab with another suite that had this one's name earlier, or the zero
// Lab.
func (l Lab) Predecessor() Lab {
	return find(func(other Lab) bool {
		return other.Until != 0 && other.VariantOf != "" && other.VariantOf == l.Name
	})
}

// Dir returns the folder in which a repository is expected to have the lab. That is its name,
// unless it lies in the folder of another lab.
func (l Lab) Dir() string {
	if strings.Contains(l.Code.OtherDir, "/") {
		return l.Code.OtherDir
	}
	return l.Name
}

// Subpackages returns those companions that belong to the same assignment.
func (l Lab) Subpackages() []string {
	return slices.DeleteFunc(slices.Clone(l.Code.Companions), func(pkg string) bool {
		return path.Dir(pkg) != l.Name
	})
}
