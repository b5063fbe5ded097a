// Package fault describes what goes wrong in a simulated world, as data: a [Fault] is one thing
// that breaks for a while, a [Schedule] a list of them that can be printed, saved, edited and
// replayed. Generators draw schedules of typical trouble, and [Swarm] mixes them. [Active] makes
// the faults happen on a [Stage].
//
// # Kinds of faults
//
// In parentheses are the fields of each kind, besides at and for. A question mark means optional.
//
//   - backup: these nodes' disks are copied, for a later olddisk (nodes)
//   - clients: these nodes and the clients don't hear each other (nodes)
//   - crash: these nodes crash, and start again at the end (nodes mode?)
//   - crashatwrite: these nodes crash in the middle of their n-th write from now, and start again
//     at the end (nodes n? mode?)
//   - cut: nothing gets from these to those: one way (from to)
//   - failwrites: these nodes' next n writes fail (-1: all); at the end the disk works again, and
//     a node whose write failed restarts without its unsynced writes (nodes n)
//   - hangdisk: these nodes' disks make nothing durable until the end, and report no error
//     (nodes)
//   - hold: what goes this way waits until the end, and then goes on in its order (nodes, or
//     from to)
//   - isolate: these nodes hear nobody, and nobody hears them (nodes)
//   - lie: what these tell those is a little wrong; n chooses what, and how (from to n)
//   - link: what goes this way is lost, duplicated, delayed, reordered, or waits for bandwidth
//     (nodes, or from to conditions)
//   - long-reordering: two of three replies come late, as in the course's network
//   - misroute: what these send to those reaches the machine in nodes instead, as when an address
//     is reused (from to nodes)
//   - olddisk: these nodes restart on their latest backup, if there is one; undone at the end,
//     unless they have written to it (nodes)
//   - partition: names of different groups don't hear each other; one that is in several groups
//     hears all of them, and one that is in none hears everybody (groups)
//   - pause: these nodes stand still, as in a long garbage collection, and go on at the end
//     (nodes)
//   - quorum: these nodes, the links among them and all links of clients are healed, while other
//     faults outlast their time; at the end all faults end (nodes)
//   - restart: these nodes crash, if they are up, and start at once, whatever keeps them down
//     (nodes mode?)
//   - rot: these nodes restart on a disk with a flipped bit, which n chooses; undone at the end,
//     unless they have written to it (nodes n?)
//   - skew: these nodes' clocks advance by pace seconds per second (nodes pace)
//   - slowdisk: these nodes' disks are slow to make writes durable (nodes latency? rate?)
//   - stall: the first goroutine of these nodes that comes to the site stands still until the end;
//     of those that come exactly at the beginning, the n-th (nodes site n?)
//   - stalls: goroutines stand still at one in n visits of a site, and more often at its first
//     visits, each for up to longest (nodes? site? n longest)
//   - twin: each of these nodes has a twin: a second one with its identity and an empty disk,
//     named like it, with a ' at the end (nodes)
//   - unreliable: the network is the course's unreliable one: messages are lost, and requests
//     come late
//   - wipe: these nodes restart on an empty disk; undone at the end, unless they have written to
//     it (nodes)
//   - wrongdisk: these nodes restart on a copy of the disk of the machine in from, and on their
//     own at the end (nodes from)
//   - wrongpeers: these nodes restart with to as their list of peers, and with the right one at
//     the end (nodes to)
package fault

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/trace"
)

// Fault is one thing that goes wrong for a while. Which fields count depends on the kind: see
// [Kinds] and [KindDoc]. A name that ends in * matches every name with that prefix.
type Fault struct {
	At   time.Duration // when it begins, since the world began; for World.Inject, from now
	For  time.Duration // how long it lasts; 0 means until World.Heal
	Kind string

	Nodes  []string           // the machines or clients that it hits
	Groups [][]string         // of a partition
	From   []string           // of a fault that hits links one way: from each of these …
	To     []string           // … to each of those
	Link   *labrpc.Conditions // of a link fault: added to the healthy conditions
	Mode   disk.CrashMode     // of a crash; "" means disk.Keep
	Pace   float64            // of a skew: seconds that the clock counts per second
	// of failwrites: how many writes, -1 for all; of crashatwrite: which write, from 1, 0 means 1;
	// of lie: which lie, from 1; of rot and stalls: see the list of kinds
	N       int
	Latency labrpc.Dist // of a slow disk: how long a Sync or Replace takes
	Rate    int         // of a slow disk: how many bytes it writes per second; 0: any number

	Site    string        // of stalls: where in the source, "raft.Raft.Start#2"
	Longest time.Duration // of drawn stalls; their lengths are log-uniform

	// Added marks a fault of [Added]. Healing does not end it, and a quorum is not shielded from
	// it.
	Added bool
}

// faultJSON is a Fault as written: times as Go formats durations, a link's conditions inlined.
type faultJSON struct {
	At     string     `json:"at"`
	For    string     `json:"for,omitzero"`
	Kind   string     `json:"kind"`
	Nodes  []string   `json:"nodes,omitempty"`
	Groups [][]string `json:"groups,omitempty"`
	From   []string   `json:"from,omitempty"`
	To     []string   `json:"to,omitempty"`
	*labrpc.Conditions
	Mode    disk.CrashMode `json:"mode,omitzero"`
	Pace    float64        `json:"pace,omitzero"`
	N       int            `json:"n,omitzero"`
	Latency labrpc.Dist    `json:"latency,omitzero"`
	Rate    int            `json:"rate,omitzero"`
	Site    string         `json:"site,omitzero"`
	Longest string         `json:"longest,omitzero"`
	Added   bool           `json:"added,omitzero"`
}

// MarshalJSON writes f as one flat object, without the fields that its kind does not use.
func (f Fault) MarshalJSON() ([]byte, error) {
	f = f.trimmed()
	j := faultJSON{f.At.String(), "", f.Kind, f.Nodes, f.Groups, f.From, f.To, f.Link, f.Mode,
		f.Pace, f.N, f.Latency, f.Rate, f.Site, "", f.Added}
	if f.Longest != 0 {
		j.Longest = f.Longest.String()
	}
	if f.For != 0 {
		j.For = f.For.String()
	}
	return json.Marshal(j)
}

// UnmarshalJSON reads what MarshalJSON writes. Unknown kinds, unknown or missing fields, fields
// that the kind does not use, and invalid values are errors.
func (f *Fault) UnmarshalJSON(b []byte) (err error) {
	var j faultJSON
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(&j); err != nil {
		return err
	}
	g := Fault{0, 0, j.Kind, j.Nodes, j.Groups, j.From, j.To, j.Conditions, j.Mode, j.Pace, j.N,
		j.Latency, j.Rate, j.Site, 0, j.Added}
	if j.Longest != "" {
		if g.Longest, err = time.ParseDuration(j.Longest); err != nil {
			return fmt.Errorf(`"longest" must be a time such as "800ms", not %q`, j.Longest)
		}
	}
	if g.At, err = time.ParseDuration(j.At); err != nil {
		return fmt.Errorf(`"at" must be a time such as "1.5s", not %q`, j.At)
	}
	if j.For != "" {
		if g.For, err = time.ParseDuration(j.For); err != nil {
			return fmt.Errorf(`"for" must be a time such as "800ms", not %q`, j.For)
		}
	}
	if err := g.Check(); err != nil {
		return err
	}
	if extra := g.superfluous(); extra != "" {
		return fmt.Errorf("%s has no %s", g.noun(), inJSON(extra))
	}
	*f = g
	return nil
}

// Check returns an error if f is invalid. It ignores fields that the kind does not use.
func (f *Fault) Check() error {
	k := kinds[f.Kind]
	if k == nil {
		return fmt.Errorf("there is no kind %q of faults, only %s", f.Kind,
			strings.Join(Kinds(), ", "))
	}
	if f.At < 0 || f.For < 0 {
		return fmt.Errorf("a time can't be negative")
	}
	if k.instant && f.For != 0 {
		return fmt.Errorf(`%s has no "for": it is over at once`, f.noun())
	}
	set := f.fields()
	for _, field := range k.needs(f) {
		if !set[field] {
			return fmt.Errorf("%s needs %s", f.noun(), inJSON(field))
		}
	}
	switch f.Mode {
	case "", disk.Keep, disk.Lose, disk.Torn, disk.Zeros:
	default:
		return fmt.Errorf("there is no crash mode %q, only keep, lose, torn, zeros", f.Mode)
	}
	if f.Pace < 0 || f.Pace != f.Pace {
		return fmt.Errorf("a pace must be above 0")
	}
	if k.check != nil {
		return k.check(f)
	}
	return nil
}

// noun is the fault's kind with its article.
func (f *Fault) noun() string {
	if strings.ContainsRune("aeiou", rune(f.Kind[0])) {
		return "an " + f.Kind
	}
	return "a " + f.Kind
}

// fields reports which of the fields that only some kinds use are set.
func (f *Fault) fields() map[string]bool {
	return map[string]bool{
		"nodes": len(f.Nodes) > 0, "groups": len(f.Groups) > 0, "from": len(f.From) > 0,
		"to": len(f.To) > 0,
		"conditions": f.Link != nil &&
			*f.Link != (labrpc.Conditions{}), "mode": f.Mode != "", "pace": f.Pace != 0,
		"n": f.N != 0, "latency": !f.Latency.IsZero(), "rate": f.Rate != 0,
		"site": f.Site != "", "longest": f.Longest != 0,
	}
}

// superfluous returns a field of f that is set though its kind does not use it, "" if there is
// none.
func (f *Fault) superfluous() string {
	set := f.fields()
	for _, field := range slices.Sorted(maps.Keys(set)) {
		if set[field] && !kinds[f.Kind].has(f, field) {
			return field
		}
	}
	return ""
}

// trimmed returns f without its superfluous fields.
func (f Fault) trimmed() Fault {
	k := kinds[f.Kind]
	if k == nil {
		return f
	}
	t := f
	for field, clear := range map[string]func(){
		"nodes": func() { t.Nodes = nil }, "groups": func() { t.Groups = nil },
		"from": func() { t.From = nil }, "to": func() { t.To = nil },
		"conditions": func() { t.Link = nil }, "mode": func() { t.Mode = "" },
		"pace": func() { t.Pace = 0 }, "n": func() { t.N = 0 },
		"latency": func() { t.Latency = labrpc.Dist{} }, "rate": func() { t.Rate = 0 },
		"site": func() { t.Site = "" }, "longest": func() { t.Longest = 0 },
	} {
		if !k.has(&f, field) {
			clear()
		}
	}
	return t
}

// checkConditions validates the conditions of a link fault.
func checkConditions(f *Fault) error {
	c := f.Link
	for _, p := range []float64{c.DropRequest, c.DropReply, c.Duplicate, c.Reorder} {
		if !(p >= 0 && p <= 1) {
			return fmt.Errorf("a probability is from 0 to 1, not %v", p)
		}
	}
	if c.Bandwidth < 0 || c.Queue < 0 {
		return fmt.Errorf("bandwidth and queue can't be negative")
	}
	if c.Queue > 0 && c.Bandwidth == 0 {
		return fmt.Errorf("a queue only fills where there is a bandwidth")
	}
	return nil
}

// names lists all names in f.
func (f *Fault) names() []string {
	return slices.Concat(append([][]string{f.Nodes, f.From, f.To}, f.Groups...)...)
}

// Matches reports whether a name in a fault, which may end in *, matches a name of the world.
func Matches(pattern, name string) bool {
	if prefix, ok := strings.CutSuffix(pattern, "*"); ok {
		return strings.HasPrefix(name, prefix)
	}
	return pattern == name
}

// Among reports whether one of the names in a fault matches name.
func Among(patterns []string, name string) bool {
	for _, p := range patterns {
		if Matches(p, name) {
			return true
		}
	}
	return false
}

// String returns f as one readable line.
func (f Fault) String() string { return f.Message().String() }

// Message is [Fault.String] in a form that can be translated. Its arguments are the time, the
// duration if there is one, and what happens.
func (f Fault) Message() contract.Message {
	if f.For > 0 {
		return contract.Say("%s for %v %s", trace.Stamp(f.At), f.For, f.what())
	}
	return contract.Say("%s %s", trace.Stamp(f.At), f.what())
}

// what returns the kind and its fields. Settings keep the names that they have in files.
func (f *Fault) what() contract.Message {
	var b []byte
	m := contract.Term(f.Kind)
	part := func(text string) { b = append(append(b, ' '), text...) }
	say := func(words contract.Message) { m, b = contract.Say("%s%s %s", m, b, words), nil }
	if len(f.Nodes) > 0 && f.Kind != KindMisroute {
		part(strings.Join(f.Nodes, " "))
	}
	for i, g := range f.Groups {
		if i > 0 {
			part("|")
		}
		part(strings.Join(g, " "))
	}
	switch from, to := strings.Join(f.From, ","), strings.Join(f.To, ","); {
	case f.Kind == KindWrongDisk:
		say(contract.Say("from %v", from))
	case f.Kind == KindWrongPeers:
		part("peers=" + to)
	case f.Kind == KindMisroute:
		say(contract.Say("%s → %s reaches %s", from, to, strings.Join(f.Nodes, " ")))
	case len(f.From)+len(f.To) > 0:
		part(from + " → " + to)
	}
	if f.Link != nil {
		b = describeConditions(b, f.Link)
	}
	if f.Mode != "" {
		say(contract.Term(string(f.Mode)))
	}
	if f.Pace != 0 {
		part("pace=" + strconv.FormatFloat(f.Pace, 'g', -1, 64))
	}
	if f.N != 0 {
		part("n=" + strconv.Itoa(f.N))
	}
	if !f.Latency.IsZero() {
		part("latency=" + f.Latency.String())
	}
	if f.Rate != 0 {
		part("rate=" + strconv.Itoa(f.Rate) + "B/s")
	}
	if f.Site != "" {
		part("site=" + f.Site)
	}
	if f.Longest != 0 {
		part("longest=" + f.Longest.String())
	}
	return contract.Join("", m, contract.Verbatim(string(b)))
}

// describeConditions appends the non-zero conditions of c.
func describeConditions(b []byte, c *labrpc.Conditions) []byte {
	for _, x := range []struct {
		name string
		p    float64
	}{{"dropRequest", c.DropRequest}, {"dropReply", c.DropReply}, {"duplicate", c.Duplicate},
		{"reorder", c.Reorder}} {
		if x.p != 0 {
			b = fmt.Appendf(b, " %s=%v", x.name, x.p)
		}
	}
	for _, x := range []struct {
		name string
		d    labrpc.Dist
	}{{"reorderBy", c.ReorderBy}, {"delay", c.Delay}} {
		if !x.d.IsZero() {
			b = fmt.Appendf(b, " %s=%v", x.name, x.d)
		}
	}
	if c.Cut {
		b = append(b, " cut"...)
	}
	if c.Hold {
		b = append(b, " hold"...)
	}
	if c.Bandwidth != 0 {
		b = fmt.Appendf(b, " bandwidth=%dB/s", c.Bandwidth)
	}
	if c.Queue != 0 {
		b = fmt.Appendf(b, " queue=%d", c.Queue)
	}
	return b
}

// Instant reports whether f is over as soon as it has begun.
func (f *Fault) Instant() bool { return kinds[f.Kind] != nil && kinds[f.Kind].instant }
