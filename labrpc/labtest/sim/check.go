package sim

import (
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"6.824/labrpc/labtest/contract"
)

// A Check is a property that a suite tests, such as Raft's Election Safety. A suite declares each
// check once, with [CheckSet.Add], and passes it to [World.FailCheck] or [World.Ensure]:
//
//	var checks = sim.NewCheckSet()
//
//	var leaderIsElected = checks.Add(sim.Check{
//		Name:  "a leader is elected",
//		Kind:  contract.Liveness,
//		Paper: "Raft extended, §5.2",
//	})
type Check struct {
	// Name identifies the check in reports, hints and stored cases, so it must never change.
	Name string
	// Kind is the check's category: safety, liveness, cost, space or setup.
	Kind contract.Kind
	// Paper cites the section that states the property. It is empty if no paper does.
	Paper string
	// Facts lists the specific misbehaviors that a failure may name in [Breach.Finding].
	Facts []contract.Fact

	// Scripted marks a safety check that holds only if each step of its scenario goes as planned.
	// Its failure is ignored once a fault added by the user ([Config.Added]) has begun.
	Scripted bool
	// UnderAnyFaults marks a check whose failure counts under added faults, whatever its Kind.
	UnderAnyFaults bool

	// Act identifies the action whose source lines a failure report quotes. If Act is nil, the
	// report uses the default that the suite passed to [World.DeclareAct].
	Act *Act
}

// Citing returns a copy of the check that cites another source, for a scenario that tests a
// special case of the property.
func (c Check) Citing(paper string) Check {
	c.Paper = paper
	return c
}

// Quoting returns a copy of the check with another [Act].
func (c Check) Quoting(act Act) Check {
	c.Act = &act
	return c
}

// AsScripted returns a copy of the check that is [Check.Scripted].
func (c Check) AsScripted() Check {
	c.Scripted = true
	return c
}

// An Act identifies the action of the code under test that a check is about, such as a send on the
// apply channel. A report quotes the line that performed the action, the conditions that led to
// it, and the last writes to the variables that those lines read. For a liveness check, the Act is
// the action that failed to happen.
//
// With an empty Act, the report starts from the last RPC reply or function result that the
// checking goroutine received. It quotes the code that produced that value.
type Act struct {
	// Func, if not empty, selects a return from the named function. For a check of the kind
	// [contract.Space], it selects a call of the function instead.
	Func string
	// Channel selects a send on a channel from which the suite receives.
	Channel bool
	// Request selects the line that sent an RPC request. The report picks the request that was
	// sent most often shortly before the failure.
	Request bool
	// Fields holds patterns for names, the most important first. A pattern matches a struct field
	// that the check is about, or a function that the code must call. The report quotes the last
	// write or call for each.
	Fields []*regexp.Regexp
	// Save says that the check is about saving Fields to disk. If an RPC handler fails the check,
	// the report quotes no writes to other fields.
	Save bool
}

// A CheckSet holds the checks that one package can report. It is filled while the package is
// initialized, and only read afterwards.
type CheckSet struct {
	Package string  // the import path of the package that created the set
	List    []Check // the checks, in the order in which they were added
}

// allSets holds the result of each call of NewCheckSet.
var allSets struct {
	sync.Mutex
	list []*CheckSet
}

// NewCheckSet creates and registers a set for the calling package. shared lists checks that this
// package reports but another package declares.
func NewCheckSet(shared ...Check) *CheckSet {
	s := &CheckSet{Package: callingPackage()}
	for _, c := range shared {
		s.Add(c)
	}
	allSets.Lock()
	defer allSets.Unlock()
	allSets.list = append(allSets.list, s)
	return s
}

// callingPackage returns the import path of the caller of NewCheckSet.
func callingPackage() string {
	pc, _, _, _ := runtime.Caller(2)
	function := runtime.FuncForPC(pc).Name() // such as "6.824/raft/rafttest.init"
	lastElement := strings.LastIndex(function, "/") + 1
	name, _, _ := strings.Cut(function[lastElement:], ".")
	return function[:lastElement] + name
}

// CheckSets returns the sets of all packages in the program. It lets a test verify, for example,
// that each check has a hint.
func CheckSets() []*CheckSet {
	allSets.Lock()
	defer allSets.Unlock()
	return slices.Clone(allSets.list)
}

// validKinds lists the values allowed in [Check.Kind].
var validKinds = []contract.Kind{
	contract.Safety, contract.Liveness, contract.Cost, contract.Space, contract.Setup,
}

// Add adds a check to the set, and returns it. It panics if the check lacks a name or a valid
// kind, or if the set has a check of that name already.
func (s *CheckSet) Add(c Check) Check {
	if c.Name == "" {
		panic("sim: a check needs a Name")
	}
	if !slices.Contains(validKinds, c.Kind) {
		panic(fmt.Sprintf("sim: the check %q has the Kind %q, which is not one of %v",
			c.Name, c.Kind, validKinds))
	}
	if _, exists := s.Lookup(c.Name); exists {
		panic(fmt.Sprintf("sim: the check %q is declared twice", c.Name))
	}
	s.List = append(s.List, c)
	return c
}

// Lookup returns the check with the given name, and whether the set has one.
func (s *CheckSet) Lookup(name string) (Check, bool) {
	for _, c := range s.List {
		if c.Name == name {
			return c, true
		}
	}
	return Check{}, false
}
