package fault

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/words"
)

// A Fault is one thing that goes wrong for a period of virtual time, such as a crash or a
// partition. Each kind of fault uses only some of the fields, which [KindDoc] lists. In a list of
// names, a name that ends in * matches every name with that prefix.
type Fault struct {
	// At is the start time, measured from the start of the world. World.Inject measures it from
	// the time of the call.
	At time.Duration
	// For is the duration. Zero means that the fault lasts until World.Heal.
	For time.Duration
	// Kind is one of [Kinds], such as [KindCrash].
	Kind string

	Nodes  []string           // the affected machines or clients
	Groups [][]string         // the sides of a partition
	From   []string           // the senders, for a fault that affects links in one direction
	To     []string           // the receivers, for a fault that affects links in one direction
	Link   *labrpc.Conditions // the loss, delay and so on that a link fault adds to [Healthy]
	Mode   disk.CrashMode     // what a crash does to unsynced writes; "" means disk.Keep
	Pace   float64            // the seconds by which a skewed clock advances per second

	// Method limits a fault of links to the requests and replies of one RPC, such as "RequestVote"
	// or "Raft.RequestVote".
	Method string

	// N is a number whose meaning depends on the kind:
	//
	//   - failwrites: how many writes fail; -1 means all.
	//   - crashatwrite: which write crashes, counting from 1; 0 means 1.
	//   - lie: which change is made to a message, counting from 1.
	//   - rot: which bit is flipped.
	//   - stall: which goroutine is delayed, if several reach Site exactly at the time At.
	//   - stalls: a goroutine stalls at one in N visits of a site.
	N int

	Latency labrpc.Dist // the time that a Sync or Replace takes on a slow disk
	Rate    int         // the bytes per second that a slow disk writes; 0 means no limit

	Site    string        // the place in the code where goroutines stall: "raft.Raft.Start#2"
	Longest time.Duration // the upper bound of random stalls, whose lengths are log-uniform

	// Added marks a fault that the user added to the scenario on the command line. Such a fault
	// stays in effect after [Active.Heal], and also affects the machines that [KindQuorum]
	// shields.
	Added bool
}

// Check returns an error if f is invalid. It ignores fields that the kind does not use.
func (f *Fault) Check() error {
	spec := kinds[f.Kind]
	if spec == nil {
		if near := words.Near(f.Kind, Kinds()); near != nil {
			return fmt.Errorf("there is no kind %q of faults; did you mean %s?", f.Kind, near[0])
		}
		return fmt.Errorf("there is no kind %q of faults, only %s", f.Kind,
			strings.Join(Kinds(), ", "))
	}
	if f.At < 0 || f.For < 0 {
		return errors.New("a time can't be negative")
	}
	if spec.instant && f.For != 0 {
		return fmt.Errorf(`%s has no "for": it is over at once`, f.kindWithArticle())
	}
	for _, name := range spec.requiredFields(f) {
		if !f.isSet(name) {
			return fmt.Errorf("%s needs %s", f.kindWithArticle(), name.describe())
		}
	}

	validModes := []disk.CrashMode{"", disk.Keep, disk.Lose, disk.Torn, disk.Zeros}
	if !slices.Contains(validModes, f.Mode) {
		return fmt.Errorf("there is no crash mode %q, only keep, lose, torn, zeros", f.Mode)
	}
	if f.Pace < 0 || math.IsNaN(f.Pace) {
		return errors.New("a pace must be above 0")
	}
	if spec.check != nil {
		return spec.check(f)
	}
	return nil
}

// Instant reports whether f has no duration, like a restart.
func (f *Fault) Instant() bool { return kinds[f.Kind] != nil && kinds[f.Kind].instant }

// AffectsMessages reports whether f acts on the network.
func (f *Fault) AffectsMessages() bool {
	spec := kinds[f.Kind]
	return spec != nil && (spec.affectsLink != nil || spec.networkWide)
}

// AffectsWrites reports whether f acts on the writes of a running machine.
func (f *Fault) AffectsWrites() bool { return diskKinds[f.Kind] != nil }

// ActsByHits reports whether f leaves a run as it is until its first hit: see [Stage.Hit].
func (f *Fault) ActsByHits() bool {
	spec := kinds[f.Kind]
	// A hold also keeps the messages that wait already, which are no hits.
	holds := f.Kind == KindHold || (f.Link != nil && f.Link.Hold)
	return spec != nil && !holds && (spec.affectsLink != nil || f.AffectsWrites())
}

// SelectsMethod reports whether f applies to an RPC, which is given as "Service.Method".
func (f *Fault) SelectsMethod(method string) bool {
	_, withoutService, _ := strings.Cut(method, ".")
	return f.Method == "" || f.Method == method || f.Method == withoutService
}

// kindWithArticle returns a phrase for error messages, such as "a crash" or "an isolate".
func (f *Fault) kindWithArticle() string {
	if strings.ContainsRune("aeiou", rune(f.Kind[0])) {
		return "an " + f.Kind
	}
	return "a " + f.Kind
}

// crashMode returns f.Mode, or its default.
func (f *Fault) crashMode() disk.CrashMode { return cmp.Or(f.Mode, disk.Keep) }

// Names returns all names of machines and clients that f mentions.
func (f *Fault) Names() []string {
	return slices.Concat(f.Nodes, f.From, f.To, slices.Concat(f.Groups...))
}

// Matches reports whether name matches pattern, which is a name or a prefix followed by *. For
// example, "raft/*" matches "raft/0".
func Matches(pattern, name string) bool {
	if prefix, ok := strings.CutSuffix(pattern, "*"); ok {
		return strings.HasPrefix(name, prefix)
	}
	return pattern == name
}

// Among reports whether name matches at least one of the patterns. A pattern is a name, or a
// prefix followed by *.
func Among(patterns []string, name string) bool {
	for _, p := range patterns {
		if Matches(p, name) {
			return true
		}
	}
	return false
}

// isPattern reports whether name ends in the wildcard *.
func isPattern(name string) bool { return strings.HasSuffix(name, "*") }

// IsClient reports whether name is the name of a client, such as "client/0".
func IsClient(name string) bool { return strings.HasPrefix(name, "client") }
