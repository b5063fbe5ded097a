package hunt

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// CountRareStrikes names the counter of the faults that were injected at a rare message.
const CountRareStrikes = "struck at a rare message"

// Rare is a nemesis that strikes at rare kinds of message. Most messages are heartbeats, so a
// fault at a random time seldom falls next to a granted vote or the last step of a hand-over.
// Rare strikes a rare kind almost as often as a common one.
//
// It needs no knowledge of the protocol. A message's kind is its method, its flags and error
// codes, and which of its lists are empty. The kind of a reply includes that of its request, and
// that of the server's previous reply.
//
// A strike delays or loses the message, or hits its sender or receiver: with a crash, a crash in
// one of its next writes, or a cut from its group. There is one strike at a time. Strikes are
// ordinary faults, like those of a [Hunter].
type Rare struct {
	// Groups are the machines that may be struck, by replica group. Nil means one group of all.
	Groups [][]string
	// Wanted reports whether a message may be struck at. It must say the same of a request and its
	// reply. Nil means all.
	Wanted func(*labrpc.Event) bool
}

// rareHunt is a Rare at work. Only the engine uses it.
type rareHunt struct {
	Rare
	a    *sim.Actor
	r    *rand.Rand
	over time.Duration // when the hunt ends
	free time.Duration // when the next strike may come

	seen     map[string]int    // messages, by kind
	asked    map[call]string   // the kinds of requests that have no reply yet
	previous map[string]string // by server: the kind of its latest reply
}

// A call is identified by its link and number.
type call struct {
	from, to string
	n        uint64
}

// Hunt hunts for span, as an actor, and counts its strikes in [CountRareStrikes]. All
// strikes end within the span.
func (h Rare) Hunt(a *sim.Actor, span time.Duration) {
	if h.Groups == nil {
		h.Groups = make([][]string, 1)
		for _, m := range a.Machines() {
			h.Groups[0] = append(h.Groups[0], m.Name())
		}
	}
	x := &rareHunt{Rare: h, a: a, r: a.Rand("rare messages"), over: a.Now() + span,
		seen: map[string]int{}, asked: map[call]string{}, previous: map[string]string{}}
	a.OnMessage(x.observe)
	a.Sleep(span)
}

// observe counts a message that was sent, and may strike at it.
func (x *rareHunt) observe(e *labrpc.Event) {
	if (e.Kind != labrpc.Sent && e.Kind != labrpc.Replied) || e.Due.IsZero() ||
		x.a.Now() >= x.over || (x.Wanted != nil && !x.Wanted(e)) {
		return
	}
	kind := x.kindOf(e)
	x.seen[kind]++
	// The chance at a kind's nth message is proportional to 1/n, so the kind's strikes grow only
	// with the logarithm of the number of its messages.
	if x.a.Now() >= x.free && x.r.IntN(4*x.seen[kind]) == 0 {
		x.strike(e)
	}
}

func (x *rareHunt) kindOf(e *labrpc.Event) string {
	kind := string(appendShape([]byte(e.Method), reflect.ValueOf(e.Body())))
	id := call{e.From, e.To, e.N}
	if !e.Reply {
		if !e.OneWay {
			x.asked[id] = kind
		}
		return kind
	}
	kind = x.asked[id] + " → " + kind
	delete(x.asked, id)
	previous := x.previous[e.To]
	x.previous[e.To] = kind
	return previous + ", " + kind
}

// codeFields are the usual names of plain strings that have few values.
var codeFields = []string{"Err", "Kind", "Op", "Type"}

// appendShape appends those parts of a message that have few values.
func appendShape(b []byte, v reflect.Value) []byte {
	v = reflect.Indirect(v)
	switch v.Kind() {
	case reflect.Bool:
		return strconv.AppendBool(b, v.Bool())
	case reflect.Slice, reflect.Map:
		return strconv.AppendBool(b, v.Len() == 0)
	case reflect.Struct:
		for i := range v.NumField() {
			f := v.Field(i)
			if f.Kind() != reflect.String {
				b = appendShape(b, f)
			} else if f.Type().PkgPath() != "" ||
				slices.Contains(codeFields, v.Type().Field(i).Name) {
				b = append(append(b, ' '), f.String()...)
			}
		}
	}
	return b
}

// strike injects faults next to a message, unless neither of its ends may be struck.
func (x *rareHunt) strike(e *labrpc.Event) {
	ends := []string{e.From, e.To}
	if e.Reply {
		slices.Reverse(ends)
	}
	target := ends[x.r.IntN(2)]
	if x.groupOf(target) == nil {
		target = ends[1-slices.Index(ends, target)]
	}
	group := x.groupOf(target)
	arrival := time.Until(e.Due) + aMoment
	// From a restart that nobody notices to an absence that outlasts an election.
	long := sim.LogUniform(x.r, 20*time.Millisecond, 1500*time.Millisecond).
		Truncate(time.Millisecond)
	long = min(long, x.over-x.a.Now()-arrival)
	if group == nil || long <= 0 {
		return
	}
	faults := x.draw(ends[0], ends[1], target, group, arrival)
	for i := range faults {
		faults[i].For = long
	}
	x.free = x.a.Now() + arrival + long + time.Duration(x.r.IntN(300))*time.Millisecond
	x.a.Count(CountRareStrikes)
	x.a.Inject(faults)
}

func (x *rareHunt) groupOf(machine string) []string {
	for _, group := range x.Groups {
		if slices.Contains(group, machine) {
			return group
		}
	}
	return nil
}

// draw draws the faults of a strike, which begin when the message has left or when it has arrived.
// target is its sender or its receiver.
func (x *rareHunt) draw(from, to, target string, group []string,
	arrival time.Duration) fault.Schedule {
	one := []string{target}
	peers := slices.DeleteFunc(slices.Clone(group), func(m string) bool { return m == target })
	at := []time.Duration{aMoment, arrival}[x.r.IntN(2)]
	mode := []disk.CrashMode{disk.Keep, disk.Lose, disk.Torn}[x.r.IntN(3)]
	switch n := x.r.IntN(8); {
	case n < 2:
		kind := []string{fault.KindHold, fault.KindCut}[n]
		return fault.Schedule{{At: aMoment, Kind: kind, From: []string{from}, To: []string{to}}}
	case n < 4:
		return fault.Schedule{{At: aMoment, Kind: fault.KindCrashAtWrite, Nodes: one, Mode: mode,
			N: 1 + x.r.IntN(3)}}
	case n < 6 || len(peers) == 0:
		return fault.Schedule{{At: arrival, Kind: fault.KindCrash, Nodes: one, Mode: mode}}
	case n == 6: // its group has what it sends, and it does not learn that
		return fault.Schedule{{At: at, Kind: fault.KindCut, From: peers, To: one}}
	}
	return fault.Schedule{{At: at, Kind: fault.KindPartition, Groups: [][]string{one, peers}}}
}
