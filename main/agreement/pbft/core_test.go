package pbft

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob"
	"6.824/labrpc/loop"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// cores are replicas on a network where every message takes one round.
type cores struct {
	replicas []*replica // nil if it is down
	written  [][]Record
	keys     []*auth.Keys
	inFlight []letter
	sent     map[string]int // between replicas, by type
	replies  int
	lose     func(letter) bool
}

type letter struct {
	from step.ID
	step.Message
}

func newCores(n int) *cores {
	c := &cores{keys: auth.NewKeys(n+1, 1), sent: map[string]int{},
		lose: func(letter) bool { return false }}
	c.replicas, c.written = make([]*replica, n), make([][]Record, n)
	for id := range step.ID(n) {
		c.start(id)
	}
	return c
}

func (c *cores) start(id step.ID) {
	cfg := Config{ID: id, Replicas: len(c.replicas), Keys: c.keys[id], Interval: 4}
	c.replicas[id] = newReplica(cfg, c.written[id])
	c.step(id, 0, step.Event{From: id})
}

func (c *cores) step(id step.ID, now time.Duration, e step.Event) {
	var out step.Output[Record]
	c.replicas[id].Step(now, e, &out)
	if out.Compact {
		c.written[id] = nil
	}
	c.written[id] = append(c.written[id], out.Records...)
	for _, m := range out.Messages {
		if l := (letter{id, m}); !c.lose(l) {
			c.inFlight = append(c.inFlight, l)
		}
	}
}

// round delivers everything that is in flight.
func (c *cores) round(now time.Duration) {
	letters := c.inFlight
	c.inFlight = nil
	for _, l := range letters {
		switch {
		case int(l.To) >= len(c.replicas):
			c.replies++
			continue
		case int(l.from) < len(c.replicas):
			c.sent[reflect.TypeOf(l.Body).Elem().Name()]++
		}
		if c.replicas[l.To] != nil {
			c.step(l.To, now, step.Event{From: l.from, Message: l.Body})
		}
	}
}

// ask puts a client's next request in flight.
func (c *cores) ask(number uint64, to ...step.ID) {
	c.send(&service.Request{N: number, Op: service.Op{Key: "x", Value: "y"}}, to...)
}

func (c *cores) send(q *service.Request, to ...step.ID) {
	n := len(c.replicas)
	q.Client = step.ID(n)
	Client(c.keys[n], service.ClientConfig{Replicas: n}).Seal(q)
	for _, id := range to {
		c.inFlight = append(c.inFlight, letter{q.Client, step.Message{To: id, Body: q}})
	}
}

// answered returns after how many rounds the client has f+1 answers, -1 if it takes more than 20.
func (c *cores) answered(now time.Duration) (rounds int) {
	c.replies = 0
	for rounds = 1; rounds <= 20; rounds++ {
		c.round(now)
		if c.replies > quorum.ByzantineFaults(len(c.replicas)) {
			return rounds
		}
	}
	return -1
}

// The normal case of Figure 1: 2n(n-1) messages between replicas and 5 message delays. None is
// sent twice, and there are no heartbeats.
func TestNormalCase(t *testing.T) {
	for _, n := range []int{4, 7, 10, 31} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			c := newCores(n)
			c.ask(1, 0)
			require.Equal(t, 5, c.answered(0))
			c.round(0)
			require.Equal(t, map[string]int{
				"PrePrepare": n - 1, "Prepare": (n - 1) * (n - 1), "Commit": n * (n - 1)}, c.sent)
			require.Empty(t, c.inFlight)
		})
	}
}

// A read without agreement takes 2 message delays (§5.1). A write can't pass for one.
func TestFastRead(t *testing.T) {
	c := newCores(4)
	c.send(&service.Request{N: 1, Op: service.Op{Key: "x", Read: true}, Fast: true}, 0, 1, 2, 3)
	require.Equal(t, 2, c.answered(0))
	require.Empty(t, c.sent)
	c.send(&service.Request{N: 2, Op: service.Op{Key: "x", Value: "y"}, Fast: true}, 0, 1, 2, 3)
	require.Equal(t, -1, c.answered(0))
}

// With a dead primary, 5 message delays pass from the backups' timeout to the answer: view-change,
// new-view with the pre-prepare, prepare, commit, reply (§4.4).
func TestViewChange(t *testing.T) {
	c := newCores(4)
	c.replicas[0] = nil
	c.ask(1, 1, 2, 3)
	c.round(0)
	c.round(0) // they pass the request on, in vain
	timeout := c.replicas[1].suspicion
	for id := range step.ID(4) {
		if c.replicas[id] != nil {
			c.step(id, timeout, step.Event{From: id})
		}
	}
	require.Equal(t, 5, c.answered(timeout))
	require.Equal(t, 9, c.sent["ViewChange"])
	require.Equal(t, 3, c.sent["NewView"])
}

// Replicas that have heard of a request only from each other ask for its order if that was lost,
// or came before the view in which it holds. Nobody else would: the others wait for their votes.
func TestMissedOrder(t *testing.T) {
	for _, lost := range []string{"PrePrepare", "NewView"} {
		t.Run(lost, func(t *testing.T) {
			c := newCores(4)
			c.lose = func(l letter) bool {
				kind := reflect.TypeOf(l.Body).Elem().Name()
				return l.To%3 == 0 && (kind == "Request" || kind == lost && c.sent[kind] == 0)
			}
			c.ask(1, 1, 2)
			now := time.Duration(0)
			for range 50 {
				for len(c.inFlight) > 0 {
					c.round(now)
				}
				now = loop.Never
				for _, r := range c.replicas {
					now = min(now, r.Deadline())
				}
				for id, r := range c.replicas {
					if r.Deadline() <= now && now < loop.Never {
						c.step(step.ID(id), now, step.Event{From: step.ID(id)})
					}
				}
			}
			require.Equal(t, 4, c.replies)
			require.Equal(t, uint64(1), c.replicas[1].view, "one view change is enough")
		})
	}
}

// A new view orders again what only some replicas have executed. If no replica can be spared, the
// others need those replicas' commit messages, so these must ask for the prepares that they miss.
func TestMissedPreparesOfAnExecutedRequest(t *testing.T) {
	const ahead = 3
	c := newCores(4)
	c.lose = func(l letter) bool {
		_, isCommit := l.Body.(*Commit)
		return isCommit && l.To != ahead
	}
	c.ask(1, 0, 1, 2, 3)
	require.Equal(t, -1, c.answered(0))
	require.EqualValues(t, 1, c.replicas[ahead].executed)

	c.replicas[0] = nil
	c.lose = func(l letter) bool {
		_, isPrepare := l.Body.(*Prepare)
		return isPrepare && l.To == ahead
	}
	now := time.Second
	advance := func(d time.Duration) {
		now += d
		for id := step.ID(1); id <= ahead; id++ {
			if c.replicas[id].Deadline() <= now {
				c.step(id, now, step.Event{From: id})
			}
		}
		c.answered(now)
	}
	advance(0)
	require.True(t, c.replicas[1].leads())
	require.Zero(t, c.replicas[1].executed)

	c.lose = func(letter) bool { return false }
	for range 3 {
		advance(100 * time.Millisecond)
	}
	for _, r := range c.replicas[1:] {
		require.EqualValues(t, 1, r.executed)
		require.EqualValues(t, 1, r.view)
	}
}

// After a power failure, the replicas go on where they were, and then they are silent.
func TestRestart(t *testing.T) {
	c := newCores(4)
	for number := uint64(1); number <= 6; number++ { // the first 4 are in a stable checkpoint
		c.ask(number, 0)
		require.Equal(t, 5, c.answered(0))
	}
	c.ask(7, 0)
	for range 3 { // the request has been accepted by all, and nobody knows that
		c.round(0)
	}
	c.inFlight = nil
	for id := range step.ID(4) {
		c.start(id)
	}
	require.Positive(t, c.answered(0))
	for len(c.inFlight) > 0 {
		c.round(0)
	}
	for _, r := range c.replicas {
		require.Equal(t, uint64(7), r.executed)
		require.Equal(t, loop.Never, r.Deadline())
	}
}

// A replica that has left its view waits for 2f+1 others before it gives up the next one, too
// (§4.5.2), whatever its clients want.
func TestPatience(t *testing.T) {
	const last = 6
	c := newCores(7)
	c.lose = func(l letter) bool { return l.To != last }
	c.ask(1, 1, 2, 3)
	c.round(0)
	for id := range step.ID(3) {
		c.step(id+1, c.replicas[id+1].suspicion, step.Event{From: id + 1})
	}
	c.round(0) // the last replica joins the three
	c.ask(1, last)
	c.round(0)
	for range 20 {
		c.step(last, c.replicas[last].Deadline(), step.Event{From: last})
	}
	require.Equal(t, uint64(1), c.replicas[last].view)
	require.False(t, c.replicas[last].active)
}

// Whatever one replica says, the others neither panic nor stop.
func TestHostileMessages(t *testing.T) {
	const liar = 3
	c := newCores(4)
	r := rand.New(rand.NewPCG(1, 1))
	var heard []any
	c.lose = func(l letter) bool {
		if l.To == liar {
			heard = append(heard, l.Body)
		}
		return false
	}
	for number := uint64(1); number <= 40; number++ {
		c.ask(number, 0)
		require.Positive(t, c.answered(0), "request %d", number)
		for range 50 {
			m := distorted(t, r, heard[r.IntN(len(heard))])
			if r.IntN(4) > 0 {
				Authenticate(c.keys[liar], 4, 0, m)
			}
			c.inFlight = append(c.inFlight,
				letter{liar, step.Message{To: step.ID(r.IntN(3)), Body: m}})
		}
		c.round(0)
	}
	for id := range 3 {
		require.Equal(t, uint64(0), c.replicas[id].view, "one replica can't end a view")
		require.Equal(t, uint64(40), c.replicas[id].stable.Seq)
	}
}

// distorted returns a copy of a message with other values in some places.
func distorted(t *testing.T, r *rand.Rand, message any) any {
	b, err := labgob.Marshal(message)
	require.NoError(t, err)
	m := reflect.New(reflect.TypeOf(message).Elem())
	require.NoError(t, labgob.Unmarshal(b, m.Interface()))
	for range 1 + r.IntN(3) {
		distort(r, m.Elem())
	}
	return m.Interface()
}

func distort(r *rand.Rand, v reflect.Value) {
	odd := []uint64{0, 1, 1 << 31, 1<<63 - 1, 1<<64 - 1, r.Uint64N(50)}[r.IntN(6)]
	switch v.Kind() {
	case reflect.Struct:
		distort(r, v.Field(r.IntN(v.NumField())))
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && r.IntN(4) == 0 {
			v.SetLen(r.IntN(v.Len() + 1))
		} else if v.Len() > 0 {
			distort(r, v.Index(r.IntN(v.Len())))
		}
	case reflect.Bool:
		v.SetBool(!v.Bool())
	case reflect.String:
		v.SetString("lie")
	case reflect.Uint8:
		v.SetUint(odd & 255)
	case reflect.Uint64:
		v.SetUint(odd)
	case reflect.Int:
		v.SetInt(int64(odd))
	}
}

func TestPatienceDoesNotOverflow(t *testing.T) {
	r := newCores(4).replicas[0]
	for range 70 {
		r.suspect(r.view + 1)
	}
	require.Equal(t, r.Timeout<<maxDoublings, r.patience)
}
