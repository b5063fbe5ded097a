package view

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/internal/checks"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
)

// Nowhere is the lane of events that happen at no node, such as the loss of a message, and the
// cause of events without one.
const Nowhere = -1

// Diagram is the space-time diagram of a run.
type Diagram struct {
	*trace.Trace
	Lanes []string // names of nodes and clients, the nodes first
	First int      // index of the first event to show; earlier ones only provide state
	Lane  []int    // per event
	Cause []int    // per arrival or loss of a message: index of the event that sent it
	Reply []bool   // per event: whether its message is a reply
	Bands []Band
	// Told is the story that the page shows. If there is none, the page tells its own.
	Told  []trace.Told
	Brief bool // the page has no details of the violation
	// Select is when the event happened that the page selects first, or 0.
	Select time.Duration
	// Break is the index of the last event before the violation, or of the answer that can't be
	// explained, or Nowhere.
	Break int

	lang  words.Language // in which the page opens
	total int            // the number of the run's events, of which Events may lack the last
}

// Band is a period in which a fault was active, or a node down or paused.
type Band struct {
	From, To time.Duration
	Text     string
	Lanes    []int // none for faults of the whole network
	Down     bool  // a node was down or paused
}

func newDiagram(t *trace.Trace, most int) *Diagram {
	d := &Diagram{Trace: t, Break: Nowhere, total: len(t.Events)}
	d.findLanes()
	d.findCauses()
	d.findBands()
	d.First = max(0, len(t.Events)-most)
	if f := t.Footer; f != nil && !f.OK {
		if i := d.indexOf(f.Seq); i >= d.First {
			d.Break = i
		}
		if i := d.firstUnexplained(); f.Check == checks.Linearizability && i >= d.First {
			d.Break = i
		}
	}
	return d
}

// aroundFailure is newDiagram, but leaves out the end of a run that has gone on for so long that
// its last events lack the first broken rule.
func aroundFailure(t *trace.Trace, most int) *Diagram {
	after := most / 10
	broke := (&Diagram{Trace: t}).firstBreak()
	if broke == Nowhere || broke >= len(t.Events)-most+after || len(t.Events) <= most {
		return newDiagram(t, most)
	}
	cut := *t
	cut.Events = t.Events[:max(most, broke+after+1)]
	if first := t.Footer.Failure; first != nil && first.Event != t.Footer.Seq {
		footer := *t.Footer // which is about a later check
		footer.Check, footer.Paper, footer.Text = first.Check, first.Paper, first.What.String()
		footer.Seq, footer.At = first.Event, t.Events[broke].At
		cut.Footer = &footer
	}
	d := newDiagram(&cut, most)
	d.total = len(t.Events)
	return d
}

// firstBreak returns the index of the event at which the first rule broke, or Nowhere.
func (d *Diagram) firstBreak() int {
	f := d.Footer
	if f == nil || f.OK {
		return Nowhere
	}
	check, seq := f.Check, f.Seq
	if f.Failure != nil {
		check, seq = f.Failure.Check, f.Failure.Event
	}
	if i := d.firstUnexplained(); check == checks.Linearizability && i >= 0 {
		return i
	}
	return d.indexOf(seq)
}

// firstUnexplained returns the index of the first answer that porcupine could not explain, or -1.
func (d *Diagram) firstUnexplained() int { return slices.IndexFunc(d.Events, d.Unexplained) }

// indexOf returns the index of the event with a number, or -1.
func (d *Diagram) indexOf(seq int) int {
	i, found := slices.BinarySearchFunc(d.Events, seq,
		func(e trace.Event, seq int) int { return cmp.Compare(e.Seq, seq) })
	if !found {
		return -1
	}
	return i
}

// findLanes finds the lane of every event.
func (d *Diagram) findLanes() {
	number := map[string]int{}
	for i := range d.Events {
		for _, name := range []string{laneOf(d.Events[i].Node), laneOf(d.Events[i].To)} {
			if _, known := number[name]; !known && name != "" {
				number[name] = 0
				d.Lanes = append(d.Lanes, name)
			}
		}
	}
	slices.SortFunc(d.Lanes, compareLanes)
	for i, name := range d.Lanes {
		number[name] = i
	}
	d.Lane = make([]int, len(d.Events))
	for i := range d.Events {
		e := &d.Events[i]
		d.Lane[i] = Nowhere
		switch name := laneOf(e.Node); e.Kind {
		case labrpc.Dropped.String(), labrpc.ReplyDropped.String():
		case labrpc.Delivered.String(), labrpc.Replied.String():
			d.Lane[i] = number[laneOf(e.To)]
		default:
			if name != "" {
				d.Lane[i] = number[name]
			}
		}
	}
}

// laneOf returns the node that a name belongs to: raft/0 for "raft/0 disk".
func laneOf(name string) string {
	name, _, _ = strings.Cut(name, " ")
	return name
}

// compareLanes sorts nodes before clients, and by number.
func compareLanes(a, b string) int {
	isClient := func(s string) int {
		if strings.HasPrefix(s, "client") {
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(isClient(a), isClient(b)), natural(a, b))
}

// natural compares names in natural order: raft/2 before raft/10.
func natural(a, b string) int {
	for a != "" && b != "" {
		x, restA := chunk(a)
		y, restB := chunk(b)
		m, errA := strconv.Atoi(x)
		n, errB := strconv.Atoi(y)
		c := strings.Compare(x, y)
		if errA == nil && errB == nil && m != n {
			c = cmp.Compare(m, n)
		}
		if c != 0 {
			return c
		}
		a, b = restA, restB
	}
	return cmp.Compare(len(a), len(b))
}

// chunk cuts off the longest prefix of only digits, or of none.
func chunk(s string) (first, rest string) {
	digit := func(c byte) bool { return c >= '0' && c <= '9' }
	i := 1
	for i < len(s) && digit(s[i]) == digit(s[0]) {
		i++
	}
	return s[:i], s[i:]
}

// leg identifies a copy of a request or reply in flight.
type leg struct {
	from, to string
	n        uint64
	copy     int
	reply    bool
}

// findCauses finds the sending event for each arrival or loss of a message.
func (d *Diagram) findCauses() {
	d.Cause = make([]int, len(d.Events))
	d.Reply = make([]bool, len(d.Events))
	left := map[leg]int{}
	delivered := map[leg]bool{}
	latest := map[leg]bool{} // by call: whether its latest message was a reply
	for i := range d.Events {
		e := &d.Events[i]
		d.Cause[i] = Nowhere
		if e.To == "" {
			continue
		}
		request := leg{e.Node, e.To, e.N, e.Copy, false}
		reply, call := request, request
		reply.reply, call.copy = true, 0
		arrives := func(l leg) {
			d.Reply[i] = l.reply
			if at, ok := left[l]; ok {
				d.Cause[i] = at
			}
		}
		leaves := func(l leg) {
			d.Reply[i], left[l] = l.reply, i
		}
		either := func() leg { // for events that don't tell requests from replies
			if delivered[request] {
				return reply
			}
			return request
		}
		switch e.Kind {
		case labrpc.Sent.String():
			latest[call] = false
			leaves(request)
		case labrpc.Replied.String():
			latest[call] = true
			leaves(reply)
		case labrpc.Duplicated.String(), labrpc.Tampered.String():
			l := request
			if latest[call] {
				l = reply
			}
			d.Lane[i] = d.laneOfLeg(l)
			leaves(l)
		case labrpc.Held.String():
			l := either()
			arrives(l)
			d.Lane[i] = Nowhere
		case labrpc.Delivered.String():
			delivered[request] = true
			arrives(request)
		case labrpc.Dropped.String():
			arrives(request)
		case labrpc.ReplyDropped.String(), labrpc.Returned.String(), labrpc.Ignored.String():
			arrives(reply)
		}
	}
}

// laneOfLeg returns the sender's lane.
func (d *Diagram) laneOfLeg(l leg) int {
	if l.reply {
		return slices.Index(d.Lanes, laneOf(l.to))
	}
	return slices.Index(d.Lanes, laneOf(l.from))
}

// findBands finds the periods of faults, crashes and pauses.
func (d *Diagram) findBands() {
	active := map[string][]int{} // open bands by fault
	stopped := map[string]int{}  // open bands by kind and node
	end := time.Duration(0)
	open := func(from time.Duration, text string, lanes []int, down bool) int {
		d.Bands = append(d.Bands, Band{From: from, To: -1, Text: text, Lanes: lanes, Down: down})
		return len(d.Bands) - 1
	}
	for i := range d.Events {
		e := &d.Events[i]
		end = max(end, e.At)
		node := laneOf(e.Node)
		switch kind, text := faultOf(e); kind {
		case trace.KindBegan:
			active[text] = append(active[text], open(e.At, text, d.named(text), false))
		case trace.KindEnded:
			if bands := active[text]; len(bands) > 0 {
				d.Bands[bands[0]].To = e.At
				active[text] = bands[1:]
			}
		case trace.KindCrash, trace.KindPause:
			stopped[e.Kind+node] = open(e.At,
				map[string]string{trace.KindCrash: "down", trace.KindPause: "paused"}[e.Kind],
				[]int{d.Lane[i]}, true)
		case trace.KindStart, trace.KindRestart, trace.KindResume:
			for _, kind := range []string{trace.KindCrash, trace.KindPause} {
				if b, ok := stopped[kind+node]; ok &&
					(kind == trace.KindPause) == (e.Kind == trace.KindResume) {
					d.Bands[b].To = e.At
					delete(stopped, kind+node)
				}
			}
		}
	}
	for i := range d.Bands {
		if d.Bands[i].To < 0 {
			d.Bands[i].To = end
		}
	}
}

// faultOf returns an event's kind and text. A scenario's own faults look like injected ones.
func faultOf(e *trace.Event) (kind, text string) {
	began := e.Text == trace.FaultBegan
	ended := e.Text == trace.FaultEnded
	if e.Kind != trace.Shown || (!began && !ended) || json.Unmarshal(e.State, &text) != nil {
		return e.Kind, e.Text
	}
	if began {
		return trace.KindBegan, text
	}
	return trace.KindEnded, text
}

// named returns the lanes that a text mentions.
func (d *Diagram) named(text string) (lanes []int) {
	words := strings.FieldsFunc(text,
		func(r rune) bool { return strings.ContainsRune(" ,;|()[]{}→", r) })
	for i, name := range d.Lanes {
		if slices.Contains(words, name) {
			lanes = append(lanes, i)
		}
	}
	return lanes
}
