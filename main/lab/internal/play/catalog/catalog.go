// Package catalog describes the playgrounds as data: their controls, and their challenges. It
// imports no lab, so lab can read it without building one.
package catalog

import (
	"cmp"
	"embed"
	"slices"
	"strconv"
	"time"

	"6.824/labrpc/labtest/words"
)

// Labs are the playgrounds, in the order in which the page lists them and the front page leads
// through them.
var Labs = []*Lab{
	MapReduce, Raft, Store, Shards, Generals, Ledger, Paxos, PBFT,
}

//go:embed *.words
var files embed.FS

// Texts returns the texts for the keys of all playgrounds.
func Texts() words.Catalog { return words.MustLoad(files, "*.words") }

// Lab is a playground.
type Lab struct {
	ID       string
	Speed    float64       // virtual seconds per second, to begin with
	Delay    time.Duration // of a message, give or take a quarter; 0 means as in the suites
	Limit    time.Duration // of virtual time; 0 means 10 minutes
	Controls []Control     // besides the built-in ones
	Setups   []Setup       // the first is called "free"
}

// Setup is a way to begin a playground. It is a challenge if it can be won.
type Setup struct {
	ID      string
	Seed    int64         // 0 means 1
	Begin   time.Duration // when the user takes over
	Without []string      // the controls that it lacks

	// Mutant is the patch that makes a variant of the reference, mostly one with a bug. Its path
	// is from the module's root. It may change only the bodies of functions.
	Mutant string
	Wins   []string // the challenge is won when one of these checks fails
	Goal   bool     // it is won when the lab says so: see play.Lab.Won
	// Overlooks are checks that would end the run on the way to the goal. They are only noted.
	Overlooks []string
	Hints     int
}

// Target says what a control acts on.
type Target string

// The targets.
const (
	World   Target = "world"
	Node    Target = "node"
	Message Target = "message"
)

// Control is something that the user can do.
type Control struct {
	Op     string
	On     Target
	Query  bool // it only shows something, and is no part of the history
	Fields []Field
}

// Kind is the type of a field.
type Kind string

// The kinds of fields.
const (
	Int      Kind = "int"      // from Min to Max
	Text     Kind = "text"     // a line of Min to Max bytes
	LongText Kind = "longtext" // the same with line breaks
	Choice   Kind = "choice"   // one of the Options
	OneNode  Kind = "node"
	Nodes    Kind = "nodes" // one or more
)

// Field is an argument of a control. None is called "message".
type Field struct {
	Name     string
	Kind     Kind
	Min, Max int
	Default  any // an int or a string; nil if the field must be given
	Options  []string
}

// BuiltIn are the controls of every playground.
var BuiltIn = []Control{
	{Op: "crash", On: Node}, {Op: "restart", On: Node},
	{Op: "pause", On: Node}, {Op: "resume", On: Node},
	{Op: "timeout", On: Node},
	{Op: "isolate", On: Node}, {Op: "rejoin", On: Node},
	{Op: "cut", On: Node, Fields: []Field{{Name: "to", Kind: OneNode}}},
	{Op: "partition", On: World, Fields: []Field{{Name: "side", Kind: Nodes}}},
	{Op: "heal", On: World},
	{Op: "drop", On: Message},
	{Op: "delay", On: Message,
		Fields: []Field{{Name: "ms", Kind: Int, Min: 1, Max: 60_000, Default: 200}}},
	{Op: "duplicate", On: Message},
}

// Find returns a lab, or nil.
func Find(id string) *Lab {
	if i := slices.IndexFunc(Labs, func(l *Lab) bool { return l.ID == id }); i >= 0 {
		return Labs[i]
	}
	return nil
}

// IDs lists the labs.
func IDs() (ids []string) {
	for _, l := range Labs {
		ids = append(ids, l.ID)
	}
	return ids
}

// Setup returns one of the lab's setups, or nil. "" means the first.
func (l *Lab) Setup(id string) *Setup {
	i := slices.IndexFunc(l.Setups, func(s Setup) bool { return s.ID == id || id == "" })
	if i < 0 {
		return nil
	}
	return &l.Setups[i]
}

// Offers returns all controls that the lab has in a setup.
func (l *Lab) Offers(s *Setup) []Control {
	return slices.DeleteFunc(slices.Concat(BuiltIn, l.Controls),
		func(c Control) bool { return slices.Contains(s.Without, c.Op) })
}

// End returns the virtual time at which a run of the lab ends.
func (l *Lab) End() time.Duration { return cmp.Or(l.Limit, 10*time.Minute) }

// Challenge reports whether the setup can be won.
func (s *Setup) Challenge() bool { return s.Goal || len(s.Wins) > 0 }

// Mutants lists the patches of all setups. The program is built with all of them, and an
// environment variable chooses one by its place in this list, from 1.
func Mutants() (patches []string) {
	for _, l := range Labs {
		for _, s := range l.Setups {
			if s.Mutant != "" && !slices.Contains(patches, s.Mutant) {
				patches = append(patches, s.Mutant)
			}
		}
	}
	return patches
}

// Chosen is that variable.
const Chosen = "LAB_PATCH"

// Place returns the value of that variable for the setup, "" if it has no mutant.
func (s *Setup) Place() string {
	if s.Mutant == "" {
		return ""
	}
	return strconv.Itoa(1 + slices.Index(Mutants(), s.Mutant))
}

// Parts are the programs for the browser, with the IDs of their labs. One program for all would
// take too long to load.
var Parts = map[string][]string{
	"raft":      {"raft"},
	"agreement": {"generals", "paxos", "pbft"},
	"stores":    {"store", "shards"},
	"mr":        {"mr"},
	"ledger":    {"ledger"},
}

// Env returns the environment in which the page runs a setup. LAB_PROGRAM names the part.
func (l *Lab) Env(s *Setup) map[string]string {
	env := map[string]string{}
	for part, ids := range Parts {
		if slices.Contains(ids, l.ID) {
			env["LAB_PROGRAM"] = part
		}
	}
	if s.Mutant != "" {
		env[Chosen] = s.Place()
	}
	return env
}
