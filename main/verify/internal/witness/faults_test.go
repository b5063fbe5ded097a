package witness

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/stall"
	"6.824/labrpc/loop"
)

// A witness is a fault, and the assumption of a [Node] that it breaks.
type witness struct {
	fault  string // its fields, as in a file
	breaks assumption
	after  string // another fault, which begins earlier and breaks nothing by itself
}

const (
	onA  = `,"nodes":["a"]`
	aToB = `,"from":["a"],"to":["b"]`
)

// witnesses has each kind of fault, each mode of a crash and each condition of a link. Kinds that
// look alike to a node break the same assumption.
var witnesses = []witness{
	{fault: `"partition","groups":[["a"],["b"]]`, breaks: requestsArrive},
	{fault: `"cut"` + aToB, breaks: requestsArrive},
	{fault: `"isolate"` + onA, breaks: requestsArrive},
	{fault: `"unreliable"`, breaks: requestsArrive},
	{fault: `"link","dropRequest":0.5` + aToB, breaks: requestsArrive},
	{fault: `"link","dropReply":0.5` + onA, breaks: repliesArrive},
	{fault: `"link","duplicate":0.5` + aToB, breaks: atMostOnce},
	{fault: `"link","reorder":0.5,"reorderBy":"300ms"` + aToB, breaks: inOrder},
	{fault: `"link","delay":"70ms"` + aToB, breaks: promptRequests},
	{fault: `"link","bandwidth":100` + aToB, breaks: promptRequests},
	{fault: `"hold"` + aToB, breaks: promptRequests},
	{fault: `"long-reordering"`, breaks: promptReplies},
	{fault: `"clients"` + onA, breaks: clientsAreServed},
	{fault: `"misroute","nodes":["c"]` + aToB, breaks: rightReceiver},
	{fault: `"lie","n":1` + aToB, breaks: honestPeers},
	{fault: `"twin"` + onA, breaks: oneOfEach},

	{fault: `"crash"` + onA, breaks: memoryLasts},
	{fault: `"restart"` + onA, breaks: memoryLasts},
	{fault: `"crash","mode":"lose"` + onA, breaks: appendsLast},
	{fault: `"crash","mode":"torn"` + onA, breaks: appendsAreAtomic},
	{fault: `"crash","mode":"zeros"` + onA, breaks: noZeros},
	{fault: `"crashatwrite"` + onA, breaks: stepsAreAtomic},
	{fault: `"pause"` + onA, breaks: punctualTimers},
	{fault: `"skew","pace":0.9` + onA, breaks: rightClock},
	{fault: `"stall","site":"witness.tick#1"` + onA, breaks: stepsTakeNoTime},
	{fault: `"stalls","n":1,"longest":"20ms"` + onA, breaks: stepsTakeNoTime},

	{fault: `"slowdisk","latency":"5ms"` + onA, breaks: fastDisk},
	{fault: `"slowdisk","rate":1000` + onA, breaks: fastDisk},
	{fault: `"hangdisk"` + onA, breaks: fastDisk},
	{fault: `"failwrites","n":1` + onA, breaks: writesSucceed},
	{fault: `"wipe"` + onA, breaks: filesLast},
	{fault: `"olddisk"` + onA, after: `"backup"` + onA, breaks: newestFiles},
	{fault: `"rot"` + onA, breaks: intactFiles},
	{fault: `"wrongdisk","from":["b"]` + onA, breaks: ownFiles},
	{fault: `"wrongpeers","to":["c"]` + onA, breaks: rightPeers},
	{fault: `"quorum","nodes":["a","b"]`, after: `"pause","for":"550ms","nodes":["c"]`,
		breaks: everybodyReturns},
}

// schedule begins the fault between two ticks of the nodes.
func (x witness) schedule(t *testing.T) fault.Schedule {
	var lines string
	if x.after != "" {
		lines = `{"at":"525ms","kind":` + x.after + "}\n"
	}
	if strings.HasPrefix(x.fault, `"restart"`) {
		lines += `{"at":"1025ms","kind":` + x.fault + "}"
	} else if x.fault != "" {
		lines += `{"at":"1025ms","for":"2s","kind":` + x.fault + "}"
	}
	s, err := fault.Load(strings.NewReader(lines))
	require.NoError(t, err)
	return s
}

func run(t *testing.T, s fault.Schedule, scenario func(*sim.World)) *sim.Outcome {
	stall.Enable()
	outcome := sim.Run(t, sim.Config{Seed: 1, Faults: s}, scenario)
	require.Empty(t, outcome.Frozen)
	return outcome
}

func TestEachFaultBreaksItsWitness(t *testing.T) {
	var kinds []string
	for _, x := range witnesses {
		s := x.schedule(t)
		for _, f := range s {
			kinds = append(kinds, f.Kind)
		}
		kind := s[len(s)-1].Kind
		t.Run(fmt.Sprint(kind, " ", x.breaks), func(t *testing.T) {
			with := run(t, s, x.breaks.scenario)
			require.NotNil(t, with.Violation)
			require.EqualValues(t, x.breaks, with.Violation.Check,
				with.Violation.Failure.What.String())
			require.Positive(t, with.Hits[strings.Replace(kind, fault.Stalls, fault.Stall, 1)])
			require.Nil(t, run(t, s[:len(s)-1], x.breaks.scenario).Violation, "without the fault")
		})
	}
	assert.Subset(t, kinds, fault.Kinds(), "each kind needs a witness")
}

// alsoBrokenBy has the kinds whose effects include those of another witness's fault.
var alsoBrokenBy = map[assumption]string{
	repliesArrive:    "unreliable",
	inOrder:          "link", // at the end of a delay
	promptRequests:   "link", // by reordering
	promptReplies:    "hangdisk",
	clientsAreServed: "isolate link",
	memoryLasts:      "crash crashatwrite failwrites wipe olddisk rot wrongdisk wrongpeers",
	appendsLast:      "failwrites wipe olddisk rot wrongdisk wrongpeers",
	punctualTimers:   "stall hangdisk quorum",
}

func TestNoOtherFaultBreaksAWitness(t *testing.T) {
	got := map[assumption][]string{}
	for _, x := range witnesses {
		s := x.schedule(t)
		kind := s[len(s)-1].Kind
		outcome := run(t, s, countAll.scenario)
		require.Nil(t, outcome.Violation)
		for counter := range outcome.Counters {
			name, ok := strings.CutPrefix(counter, brokenPrefix)
			if a := assumption(name); ok && a != x.breaks && !slices.Contains(got[a], kind) {
				got[a] = append(got[a], kind)
			}
		}
	}
	for _, x := range witnesses {
		assert.Equal(t, alsoBrokenBy[x.breaks], strings.Join(got[x.breaks], " "), x.breaks)
	}
}

func TestAFaultThatCannotReachTheCodeIsNoHitAndGetsAdvice(t *testing.T) {
	ordinary := func(*sim.Process) func() { return nil }
	onLoop := func(f func(*loop.Node)) func(*sim.Process) func() {
		return func(p *sim.Process) func() {
			n := loop.Start(p)
			time.AfterFunc(2*time.Second, func() { n.Post(func() { f(n) }) })
			return n.Close
		}
	}
	const skew = `"skew","pace":2`
	for _, c := range []struct {
		fault  string
		boot   func(*sim.Process) func()
		hits   int
		advice string
	}{
		{skew, onLoop(func(*loop.Node) {}), 0, "Node.Now"},
		{skew, onLoop(func(n *loop.Node) { n.After(1, func() {}) }), 1, "Node.Now"},
		{skew, onLoop(func(n *loop.Node) { n.Now() }), 1, "^$"},
		{`"pause"`, ordinary, 0, "loop.Start"},
		{`"pause"`, onLoop(func(*loop.Node) {}), 1, "^$"},
		{`"hangdisk"`, ordinary, 0, "p.Open"},
		{`"wipe"`, ordinary, 0, "p.Open"},
		{`"wrongpeers","to":["a"]`, ordinary, 0, "p.Peers"},
	} {
		outcome := run(t, witness{fault: c.fault + onA}.schedule(t), func(w *sim.World) {
			start(w, c.boot)
			w.Sleep(5 * time.Second)
		})
		assert.Len(t, outcome.Hits, c.hits, c.fault)
		advice := contract.Join("\n", contract.Caveats("", 1, outcome.Counters)...)
		assert.Regexp(t, c.advice, advice.String(), c.fault)
	}
}

func TestHealEndsAnInjectedLossButNotTheSetting(t *testing.T) {
	for _, setting := range []bool{false, true} {
		outcome := run(t, nil, func(w *sim.World) {
			end := serve(w, func() {})
			w.Unreliable(setting)
			if !setting {
				w.Inject(fault.Schedule{{Kind: "unreliable"}})
			}
			w.Sleep(time.Second)
			w.Heal()
			for range 100 {
				end.Call("Caller.Call", 1, new(int))
			}
		})
		assert.Equal(t, setting, outcome.Counters["dropped"] > 0)
	}
}
