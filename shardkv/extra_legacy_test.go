package shardkv

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/store"
	"6.824/raft/rsm"
	"6.824/shardctrler"
)

// maxClients is the number of clients that a shard of modelV0 remembers.
const maxClients = 2

// modelV0 is a group of version 0. Each shard has at most one key.
type modelV0 struct {
	ownership
	shards [nShards]shardV0
}

// step applies a random entry to the model, and returns it.
func (m *modelV0) step(t *testing.T, r *rand.Rand) opV0 {
	i, num := modelShards[r.IntN(len(modelShards))], near(r, m.num())
	switch r.IntN(6) {
	case 0:
		o := opV0{Kind: configureV0, Config: m.randomConfig(r)}
		m.adopt(o.Config)
		return o
	case 1:
		s := shardV0{Gone: r.Int64N(2)}
		for client := range r.Int64N(3) {
			s = s.appended(i, 2+client+r.Int64N(2), 1+r.Int64N(3))
		}
		content, err := shardCodecV0.Append(nil, s)
		require.NoError(t, err)
		if m.finish(i, num, Awaiting) {
			m.shards[i] = s
		}
		return opV0{Kind: installV0, Shard: i, Num: num, Content: content}
	case 2:
		if m.finish(i, num, Leaving) {
			m.shards[i] = shardV0{}
		}
		return opV0{Kind: forgetV0, Shard: i, Num: num}
	}
	client, seq := 1+r.Int64N(5), 1+r.Int64N(6)
	if m.state(i) == Serving {
		m.shards[i] = m.shards[i].appended(i, client, seq)
	}
	return opV0{Kind: 4, Key: keyOf(i), Value: fmt.Sprint(client), Client: client, Seq: seq}
}

// appended returns shard i after a client has appended its own number.
func (s shardV0) appended(i int, client, seq int64) shardV0 {
	clients := map[int64]clientV0{}
	for _, c := range s.Clients {
		clients[c.Client] = c
	}
	if client <= s.Gone || seq <= clients[client].Seq {
		return s
	}
	pair := store.Pair{Key: keyOf(i)}
	if s.Pairs != nil {
		pair = s.Pairs[0]
	}
	pair.Value, pair.Version = pair.Value+fmt.Sprint(client), pair.Version+1
	clients[client] = clientV0{client, seq, resultV0{Err: OK, Version: pair.Version}}
	s.Pairs, s.Clients = []store.Pair{pair}, nil
	for _, number := range slices.Sorted(maps.Keys(clients)) {
		s.Clients = append(s.Clients, clients[number])
	}
	if len(s.Clients) > maxClients {
		s.Gone, s.Clients = s.Clients[0].Client, s.Clients[1:]
	}
	return s
}

func (m *modelV0) snapshot(t *testing.T) []byte {
	s := storedV0{Config: m.configs[m.num()], Moves: m.transitions, Shards: m.shards}
	for i := range nShards {
		s.Owners[i], s.States[i] = m.holder(i, m.num()), m.state(i)
	}
	b, err := storedCodecV0.Append(nil, s)
	require.NoError(t, err)
	return b
}

// check compares a replica with the model. A shard that leaves must have its clients as sessions.
func (m *modelV0) check(t *testing.T, r *replica) {
	var values [nShards]string
	for _, i := range modelShards {
		for _, pair := range m.shards[i].Pairs {
			values[i] = pair.Value
		}
	}
	m.ownership.check(t, r, values)
	m.checkSessions(t, r.published.leaving)
}

func (m *modelV0) checkSessions(t *testing.T, shards [nShards]*shard) {
	for i, s := range shards {
		if s == nil {
			continue
		}
		var want []rsm.Session[store.Result]
		for _, c := range m.shards[i].Clients {
			want = append(want, rsm.Session[store.Result]{ID: c.Client, Used: c.Client, Seq: c.Seq,
				Last: done(c.Last.Version).Result})
		}
		require.Equal(t, want, slices.Collect(s.sessions.Since(0)), "shard %d", i)
	}
}

// The upgrade may come after any entry or snapshot of version 0, and at a replica that has fallen
// behind, it may come with a snapshot of the current version.
func TestVersion0FollowsItsModel(t *testing.T) {
	for seed := range uint64(100) {
		r := rand.New(rand.NewPCG(seed, 4))
		current, behind := newReplica(maxClients), newReplica(maxClients)
		m := &modelV0{ownership: ownership{configs: []shardctrler.Config{{}}}}
		for range seed {
			current.applyV0(m.step(t, r))
			if r.IntN(20) == 0 {
				require.NoError(t, behind.restoreV0(m.snapshot(t)))
				current, behind = behind, current
			}
			m.check(t, current)
		}
		current.Apply(op{Kind: excuse})
		m.checkSessions(t, current.shards)

		for _, i := range modelShards {
			current.Apply(puts(current.guardedMachine, keyOf(i), "in a new session"))
		}
		snapshot, err := current.Capture()()
		require.NoError(t, err)
		require.NoError(t, behind.Restore(snapshot))
		for _, upgraded := range []*replica{current, behind} {
			upgraded.execute(op{Kind: excuse})
			again, err := upgraded.Capture()()
			require.NoError(t, err)
			require.Equal(t, snapshot, again, "the clients were converted again")
		}
		for _, i := range modelShards {
			if m.state(i) == Serving {
				require.Equal(t, "in a new session", valueIn(behind.shards[i], i))
			}
		}
	}
}

// In version 1, a replica's own limit applies when a session is opened or arrives, and only then.
func TestVersion1LimitsSessionsByItsOwnSetting(t *testing.T) {
	sender := machineOf(1)
	sender.Apply(assigns(1, 1))
	var last op
	for range 4 {
		last = puts(sender, keyOf(0), "v")
	}
	whole := opV1{Kind: install, Num: 2, Piece: sender.shards[0].cut(cursor{}, math.MaxInt)}

	m := newReplica(3)
	m.applyV1(whole) // too early
	for gid := 1; gid <= 2; gid++ {
		m.applyV1(opV1{Kind: configure, Config: assigns(gid, gid).Config})
	}
	require.True(t, m.applyV1(whole).Next.End)
	sessions := func() int { return m.shards[0].sessions.Len() }
	require.Equal(t, 3, sessions())
	m.maxSessions = 2
	require.Equal(t, done(1), m.applyV1(opV1{Kind: write, Request: last.Request, Op: last.Op}))
	m.applyV1(opV1{Kind: forget, Num: 2})
	require.Equal(t, 3, sessions())
	m.applyV1(opV1{Kind: open, Closes: last.Request.Session})
	require.Equal(t, 2, sessions())
	require.Equal(t, refused(errExpired, 0), m.execute(last))
	m.maxSessions = 1
	m.applyV1(opV1{Kind: configure})
	require.Equal(t, 2, sessions())
}

func TestOnlyEntriesOfTheCurrentVersionAreSteps(t *testing.T) {
	m := newReplica(0)
	m.applyV0(opV0{Kind: forgetV0})
	m.applyV1(opV1{Kind: forget})
	m.execute(op{Kind: forget})
	require.EqualValues(t, 1, m.steps.Load())
	m.Apply(op{Kind: forget})
	require.EqualValues(t, 2, m.steps.Load())

	withoutSteps, err := storedCodec.Append(nil, stored{})
	require.NoError(t, err)
	require.NoError(t, m.Restore(withoutSteps))
	require.EqualValues(t, 1, m.steps.Load())
}
