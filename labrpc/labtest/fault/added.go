package fault

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
)

// Added describes faults that a user adds to a scenario. It is a [flag.Value] in the notation of
// [AddedHelp]. The zero value adds none.
type Added struct {
	Drop      float64       // the percentage of messages that are lost
	Delay     time.Duration // the longest time that a message takes
	Partition time.Duration // the time from one partition to the next
	Crash     time.Duration // the time from one crash to the next
	For       time.Duration // when the faults end at the latest; 0 leaves that to the suite
	// Generators has names of generators, or "swarm", separated by commas.
	Generators string
}

// AddedUsage explains some of the notation of [Added].
//
// Deprecated: Use [AddedHelp].
const AddedUsage = `separate them by commas:
  drop=30%      lose this share of the requests and replies
  delay=50ms    let each message take up to this long, which also reorders them
  partition=2s  split the servers this often, for half of that time
  crash=1s      crash a server this often, for half of that time
  for=10s       end these faults after this much virtual time (default 1m)`

// mixed is the name under which users add a [Swarm].
const mixed = "swarm"

// AddedHelp lists the settings of [Added], with a line for each.
func AddedHelp() string {
	help := `Separate the faults by commas. A lab refuses those that its model excludes.
  drop=30%           lose this share of the requests and replies
  delay=50ms         let each message take up to this long, which also reorders them
  partition=2s       split the servers this often, for half of that time
  crash=1s           crash a server this often, for half of that time
  for=10s            end all added faults after this much virtual time, at the latest
  swarm              a mix of the following faults that fit the lab, drawn from the seed`
	for _, g := range append(Generators(), OptionalGenerators()...) {
		help += fmt.Sprintf("\n  %-18s %s", g.Name, g.Doc)
	}
	return help
}

// Named returns the names in Generators.
func (a Added) Named() []string {
	return strings.FieldsFunc(a.Generators, func(r rune) bool { return r == ',' })
}

// A timeSetting is a field of [Added] that is a time.
type timeSetting struct {
	name  string
	value *time.Duration
	least time.Duration
}

func (a *Added) times() []timeSetting {
	return []timeSetting{{"delay", &a.Delay, time.Millisecond},
		{"partition", &a.Partition, 10 * time.Millisecond},
		{"crash", &a.Crash, 10 * time.Millisecond}, {"for", &a.For, 10 * time.Millisecond}}
}

// IsZero reports whether no fault is added.
func (a Added) IsZero() bool { return a == Added{For: a.For} }

// Set adds the settings of a text such as "drop=30%,crash=1s". An error names the choices.
func (a *Added) Set(text string) error {
	for setting := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(setting, "=")
		if err := a.set(strings.TrimSpace(name), strings.TrimSpace(value)); err != nil {
			return fmt.Errorf("%w\n%s", err, AddedHelp())
		}
	}
	if a.IsZero() {
		return fmt.Errorf("it adds no fault\n%s", AddedHelp())
	}
	return nil
}

func (a *Added) set(name, value string) error {
	if name == "drop" {
		digits, isPercent := strings.CutSuffix(value, "%")
		p, err := strconv.ParseFloat(digits, 64)
		if !isPercent || err != nil || !(p >= 0 && p <= 100) {
			return fmt.Errorf("drop takes a share such as 30%%, at most 100%%, not %q", value)
		} else if a.Drop != 0 {
			return fmt.Errorf("%s is given twice", name)
		}
		a.Drop = p
		return nil
	}
	for _, s := range a.times() {
		if s.name != name {
			continue
		}
		d, err := time.ParseDuration(value)
		if err != nil || d < s.least || d > time.Hour {
			return fmt.Errorf("%s takes a time from %v to 1h, not %q", name, s.least, value)
		} else if *s.value != 0 {
			return fmt.Errorf("%s is given twice", name)
		}
		*s.value = d
		return nil
	}
	switch _, err := generatorOf(name); {
	case err != nil && name != mixed:
		return fmt.Errorf("there is no fault %q", name)
	case value != "":
		return fmt.Errorf("%s takes no value", name)
	case slices.Contains(a.Named(), name):
		return fmt.Errorf("%s is given twice", name)
	}
	a.Generators = strings.Join(append(a.Named(), name), ",")
	return nil
}

// String returns what [Added.Set] reads.
func (a Added) String() string {
	settings := a.Named()
	if a.Drop > 0 {
		settings = append(settings, fmt.Sprintf("drop=%v%%", a.Drop))
	}
	for _, s := range a.times() {
		if *s.value > 0 {
			settings = append(settings, s.name+"="+s.value.String())
		}
	}
	return strings.Join(settings, ",")
}

// OnLinks returns the faults for Drop and Delay, without their times.
func (a Added) OnLinks() (s Schedule) {
	add := func(c labrpc.Conditions) {
		s = append(s, Fault{Kind: KindLink, Nodes: []string{"*"}, Link: &c})
	}
	if a.Drop > 0 {
		add(labrpc.Conditions{DropRequest: a.Drop / 100, DropReply: a.Drop / 100})
	}
	if a.Delay > 0 {
		add(labrpc.Conditions{Delay: labrpc.Uniform(100*time.Microsecond, a.Delay)})
	}
	return s
}

// DrawPartition draws a partition of some machines. A single one is cut off from its clients.
func (a Added) DrawPartition(r *rand.Rand, nodes []string) Fault {
	if len(nodes) == 1 {
		return Fault{For: a.Partition / 2, Kind: KindIsolate, Nodes: nodes}
	}
	side := some(r, nodes, 1+r.IntN(len(nodes)/2))
	return Fault{For: a.Partition / 2, Kind: KindPartition,
		Groups: [][]string{side, others(nodes, side...)}}
}

// DrawCrash draws a crash of one of some machines.
func (a Added) DrawCrash(r *rand.Rand, nodes []string) Fault {
	return Fault{For: a.Crash / 2, Kind: KindCrash, Nodes: some(r, nodes, 1), Mode: disk.Lose}
}

// DrawNamed draws the faults of Generators for a span of time. A swarm mixes the generators in
// swarm, as [Swarm] does.
func (a Added) DrawNamed(r *rand.Rand, nodes []string, span time.Duration,
	swarm []string) (s Schedule) {
	for _, name := range a.Named() {
		if name == mixed {
			s = append(s, Swarm(r, nodes, span, swarm...)...)
		} else if g, err := generatorOf(name); err == nil {
			s = append(s, g.Draw(r, nodes, span)...)
		}
	}
	return s
}
