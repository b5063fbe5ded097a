package shardkv

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/store"
	"6.824/shardctrler"
)

// modelGID is the group that the models describe. The groups 1 and 3 are its neighbors.
const modelGID = 2

// modelShards are the shards that the models use. The others stay unassigned.
var modelShards = []int{0, nShards - 1}

// ownership derives the states of a group's shards from the configurations that it has adopted.
type ownership struct {
	configs     []shardctrler.Config
	moved       [nShards]bool // the move of the last configuration is over
	transitions int64
}

func (o *ownership) num() int { return len(o.configs) - 1 }

// holder returns the last owner of shard i up to configuration num.
func (o *ownership) holder(i, num int) int {
	for ; num > 0; num-- {
		if gid := o.configs[num].Shards[i]; gid != 0 {
			return gid
		}
	}
	return 0
}

func (o *ownership) state(i int) State {
	before, now := o.holder(i, o.num()-1), o.holder(i, o.num())
	moving := before != 0 && before != now && !o.moved[i]
	switch {
	case moving && before == modelGID:
		return Leaving
	case now != modelGID:
		return Absent
	case moving:
		return Awaiting
	case o.configs[o.num()].Shards[i] == 0:
		return Kept
	}
	return Serving
}

// adopt reports whether the group has adopted c.
func (o *ownership) adopt(c shardctrler.Config) bool {
	for i := range nShards {
		if s := o.state(i); s == Awaiting || s == Leaving {
			return false
		}
	}
	if c.Num != o.num()+1 {
		return false
	}
	o.configs, o.moved = append(o.configs, c), [nShards]bool{}
	o.transitions++
	return true
}

// finish ends the move of shard i if it is in a state under configuration num. It reports whether
// it has.
func (o *ownership) finish(i, num int, state State) bool {
	if num != o.num() || o.state(i) != state {
		return false
	}
	o.moved[i] = true
	o.transitions++
	return true
}

// near returns the number of a configuration: mostly want, and otherwise one next to it.
func near(r *rand.Rand, want int) int { return max(want+[]int{-1, 0, 0, 0, 1}[r.IntN(5)], 1) }

func (o *ownership) randomConfig(r *rand.Rand) shardctrler.Config {
	c := shardctrler.Config{Num: near(r, o.num()+1)}
	for _, i := range modelShards {
		c.Shards[i] = []int{0, 1, modelGID, modelGID, 3}[r.IntN(5)]
	}
	return c
}

// replica is a machine with the last view that it has published.
type replica struct {
	*upgrader
	published view
}

func newReplica(maxSessions int) *replica {
	r := &replica{}
	m := newGuardedMachine(modelGID, func(v view) { r.published = v })
	r.upgrader = &upgrader{guardedMachine: m, maxSessions: maxSessions}
	return r
}

func valueIn(s *shard, i int) string {
	return s.pairs.Read(store.Op{Kind: store.Get, Key: keyOf(i)}).Value
}

// check compares a replica and its view with the model, in which each shard has one key.
func (o *ownership) check(t *testing.T, r *replica, values [nShards]string) {
	type facts struct {
		Num, Owner    int
		Transitions   int64
		State         State
		Stored, Sends bool
		Value         string
	}
	v := r.published
	for _, i := range modelShards {
		want := facts{Num: o.num(), Owner: o.holder(i, o.num()), Transitions: o.transitions,
			State: o.state(i), Stored: o.state(i) != Absent, Sends: o.state(i) == Leaving,
			Value: values[i]}
		got := facts{Num: v.config.Num, Owner: r.owners[i], Transitions: v.transitions,
			State: v.states[i], Stored: r.shards[i] != nil, Sends: v.leaving[i] != nil}
		if got.Stored {
			got.Value = valueIn(r.shards[i], i)
		}
		if got != want {
			require.Equal(t, want, got, "shard %d", i)
		}
		if got.Sends {
			require.Equal(t, values[i], valueIn(v.leaving[i], i))
		}
	}
}

// copyLength is the length of the value in a copy of a shard. Each piece has one byte of it.
const copyLength = 2

// pieceOf returns piece n of the copy of shard i that has a stamp.
func pieceOf(i int, stamp int64, n int) piece {
	s := newShard()
	s.pairs.Apply(store.Op{Kind: store.Put, Key: keyOf(i),
		Value: strings.Repeat(fmt.Sprint(stamp), copyLength)})
	return s.cut(cursorAfter(i, n), 1)
}

// cursorAfter returns the position after n pieces of a copy of shard i.
func cursorAfter(i, n int) cursor {
	switch n {
	case 0:
		return cursor{}
	case copyLength:
		return cursor{End: true}
	}
	return cursor{Key: keyOf(i), Offset: n}
}

// model is what a machine must be after its entries.
type model struct {
	ownership
	values   [nShards]string
	receipts map[[2]int]receipt // by shard and sender
	excused  int
	stamp    int64
	outcomes map[string]bool // what has happened so far
}

const modelCtrler = 5

// step applies a random entry to the replica and to the model, and compares the results.
func (m *model) step(t *testing.T, r *rand.Rand, got *replica) {
	i, num := modelShards[r.IntN(len(modelShards))], near(r, m.num())
	o, want := op{Shard: i, Num: num}, refused(OK, 0)
	switch n := r.IntN(20); {
	case n < 4:
		o = op{Kind: configure, Config: m.randomConfig(r), Ctrler: modelCtrler,
			Origin: origin{Stamp: r.Int64()}}
		if m.num() > 0 {
			o.Ctrler = uint64(near(r, modelCtrler))
		}
		if o.Ctrler == modelCtrler && m.adopt(o.Config) {
			m.stamp = o.Origin.Stamp
		}
	case n < 12:
		o.Kind, o.Origin = install, origin{m.holder(i, min(num-1, m.num())), r.Int64N(3)}
		part := r.IntN(copyLength)
		o.Piece = pieceOf(i, o.Origin.Stamp, part)
		want.Next, want.Err = m.install(o, part)
	case n < 15:
		if o.Kind = forget; m.finish(i, num, Leaving) {
			m.values[i], m.outcomes["forgotten"] = "", true
		}
	case n < 16:
		if o.Kind = recreate; m.finish(i, num, Awaiting) {
			m.values[i], m.outcomes["recreated"] = "", true
		}
	case n < 17:
		o.Kind, m.excused = excuse, max(m.excused, num)
	default:
		o, want = m.write(t, i, got)
	}
	require.Equal(t, want, got.Apply(o), "%+v", o)
}

func (m *model) install(o op, part int) (cursor, Err) {
	i, key := o.Shard, [2]int{o.Shard, o.Origin.GID}
	this, last := receipt{o.Num, o.Origin.Stamp}, m.receipts[key]
	known := this == last || o.Origin.Stamp == 0 && last.Num < o.Num
	arrived := o.Num < m.num() || m.state(i) != Awaiting
	switch {
	case o.Num > m.num():
		return cursor{}, OK
	case arrived && known:
		return cursor{End: true}, OK
	case arrived:
		return cursor{}, errNotThisCopy
	case !known:
		m.receipts[key], m.values[i] = this, ""
	}
	if part == len(m.values[i]) {
		m.values[i] += fmt.Sprint(o.Origin.Stamp)
	}
	if len(m.values[i]) == copyLength {
		m.outcomes["installed"] = m.finish(i, o.Num, Awaiting)
	}
	return cursorAfter(i, len(m.values[i])), OK
}

// write reads shard i and appends to it. It returns the entry that repeats the write.
func (m *model) write(t *testing.T, i int, got *replica) (op, result) {
	read := got.read(store.Op{Kind: store.Get, Key: keyOf(i)})
	opened := got.Apply(op{Kind: open, Shard: i})
	o := writes(opened.Session, 1, store.Op{Kind: store.Append, Key: keyOf(i), Value: "w"})
	if m.state(i) == Serving && m.num() >= m.excused {
		require.Equal(t, m.values[i], read.Value)
		m.values[i], m.outcomes["written"] = m.values[i]+"w", true
		require.Equal(t, done(read.Version+1), got.Apply(o))
		return o, done(read.Version + 1)
	}
	want := refused(ErrWrongGroup, m.num())
	if m.state(i) == Serving || m.state(i) == Awaiting {
		want.Err = errNotYet
	}
	m.outcomes[fmt.Sprint("refused while ", m.state(i))] = true
	require.Equal(t, []result{want, want}, []result{read, opened})
	return o, want
}

func (m *model) check(t *testing.T, r *replica) {
	m.ownership.check(t, r, m.values)
	v := r.published
	require.Equal(t, [2]int64{int64(m.excused), m.stamp}, [2]int64{int64(v.excused), v.stamp})
	require.True(t, m.num() == 0 || v.ctrler == modelCtrler, "controller %d", v.ctrler)
	for key, want := range m.receipts {
		require.Equal(t, want, v.receipts[key[0]][key[1]])
	}
	for _, i := range modelShards {
		if m.state(i) == Awaiting {
			require.Equal(t, cursorAfter(i, len(m.values[i])), v.arrived[i])
		}
	}
}

// Entries may be late, early, repeated, or from another copy or controller. Now and then, the
// log continues at a replica that has fallen behind and catches up by a snapshot.
func TestMachineFollowsItsModel(t *testing.T) {
	outcomes := map[string]bool{}
	for seed := range uint64(20) {
		r, current, behind := rand.New(rand.NewPCG(seed, 3)), newReplica(0), newReplica(0)
		m := &model{receipts: map[[2]int]receipt{}, outcomes: outcomes}
		m.configs = []shardctrler.Config{{}}
		for range 200 {
			m.step(t, r, current)
			m.check(t, current)
			if r.IntN(10) > 0 {
				continue
			}
			encode, steps := current.Capture(), current.steps.Load()
			for _, i := range modelShards { // the snapshot must not have these writes
				current.Apply(puts(current.guardedMachine, keyOf(i), "after the snapshot"))
			}
			snapshot, err := encode()
			require.NoError(t, err)
			require.NoError(t, behind.Restore(snapshot))
			require.Equal(t, steps, behind.steps.Load())
			current, behind = behind, current
			m.check(t, current)
		}
	}
	require.Len(t, outcomes, 9, "%v", outcomes)
}

// A piece ends as soon as its size is used up, and no sooner. The pieces add up to the shard.
func TestPiecesOfEverySize(t *testing.T) {
	m := machineOf(1)
	m.Apply(assigns(1, 1))
	for n, length := range []int{0, 30, 1, 70, 24} {
		m.Apply(puts(m, fmt.Sprint(keyOf(0), n), strings.Repeat("abc", 30)[:length]))
	}
	whole := m.shards[0].cut(cursor{}, math.MaxInt)
	for size := 1; size < 300; size++ {
		arrived, pieces := newShard(), 0
		for next := (cursor{}); !next.End; pieces++ {
			require.Less(t, pieces, 200, "pieces of %d bytes make no progress", size)
			p, left := m.shards[0].cut(next, size), size
			for range p.Sessions {
				require.Positive(t, left)
				left -= sessionSize
			}
			for _, pair := range p.Pairs {
				require.GreaterOrEqual(t, left, max(len(pair.Value), 1))
				require.True(t, pair.Value != "" || pair.Key == whole.Pairs[0].Key, "%+v", p)
				left -= pair.Size()
			}
			require.True(t, p.To.End || left <= 0, "%d bytes are unused in %+v", left, p)
			require.NoError(t, arrived.add(p))
			next = p.To
		}
		require.Equal(t, whole, arrived.cut(cursor{}, math.MaxInt), "size %d", size)
	}
}

func TestShardRefusesAPieceThatDoesNotContinueIt(t *testing.T) {
	m := machineOf(2)
	m.Apply(assigns(1, 1))
	m.Apply(assigns(2, 2))
	send := func(p piece) cursor { return m.Apply(op{Kind: install, Num: 2, Piece: p}).Next }
	other := pieceOf(0, 0, 1)
	other.Pairs[0].Version++
	require.Equal(t, cursorAfter(0, 1), send(pieceOf(0, 0, 0)))
	require.Equal(t, cursor{}, send(other))
	require.Equal(t, Awaiting, m.states[0])
	require.Empty(t, valueIn(m.shards[0], 0))
}
