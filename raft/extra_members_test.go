package raft

import (
	"context"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus"
)

// growing starts a cluster of n nodes, of which only some are members.
func growing(t *testing.T, n, founders int, f func(t *testing.T, c *cluster)) {
	inBubble(t, n, func(t *testing.T, c *cluster) {
		for _, node := range c.nodes {
			node.founders = founders
		}
		c.startAll()
		f(t, c)
	})
}

func membersOf(n *testNode) Members {
	m, _ := n.Members()
	return m
}

// lead waits until a node of the cluster leads, and returns it.
func (c *cluster) lead() (leader *testNode) {
	c.eventually(5*time.Second, func() bool {
		for _, n := range c.nodes {
			if n.up() && n.Status().Role == Leader {
				leader = n
			}
		}
		return leader != nil
	}, "a leader")
	return leader
}

// All servers of a cluster are replaced at once. The new ones have everything, also after all have
// restarted.
func TestReplaceMembers(t *testing.T) {
	growing(t, 6, 3, func(t *testing.T, c *cluster) {
		leader := c.lead()
		for i := range 5 {
			_, _, ok := leader.Start(i)
			require.True(t, ok)
		}
		next := Members{Voters: []int{5, 4, 3}}
		require.NoError(t, leader.Change(t.Context(), next))
		require.Equal(t, []int{3, 4, 5}, membersOf(leader).Voters)
		for _, n := range c.nodes[:3] {
			n.crash()
		}
		for _, n := range c.nodes[3:] {
			c.eventually(5*time.Second, func() bool { return len(n.commands()) >= 5 }, "the log")
			n.crash()
			n.start()
		}
		leader = c.lead()
		require.GreaterOrEqual(t, leader.id, 3)
		index, _, _ := leader.Start("new")
		c.eventually(5*time.Second, func() bool { return c.appliedBy(index, "new") }, "a commit")
	})
}

// The members are in the snapshot, and a learner gets it but has no vote.
func TestLearner(t *testing.T) {
	growing(t, 4, 3, func(t *testing.T, c *cluster) {
		leader := c.lead()
		members := Members{Voters: []int{0, 1, 2}, Learners: []int{3}}
		require.NoError(t, leader.Change(t.Context(), members))
		index := leader.Status().CommitIndex
		c.eventually(time.Second, func() bool { return len(leader.messages()) >= index },
			"applied")
		leader.Snapshot(index, []byte("state"))
		leader.crash()
		leader.start()
		require.Equal(t, members, membersOf(leader))
		time.Sleep(5 * time.Second)
		require.Equal(t, members, membersOf(c.nodes[3]))
		require.Equal(t, Follower, c.nodes[3].Status().Role)
	})
}

func TestChangeRefused(t *testing.T) {
	growing(t, 4, 3, func(t *testing.T, c *cluster) {
		leader := c.lead()
		for _, n := range c.nodes {
			if n != leader {
				require.ErrorIs(t, n.Change(t.Context(), Members{Voters: []int{0}}), ErrNotLeader)
			}
		}
		require.ErrorContains(t, leader.Change(t.Context(), Members{}), "no voter")

		c.nodes[3].crash() // a voter that is down can't catch up
		first := make(chan error)
		go func() {
			first <- leader.Change(context.Background(), Members{Voters: []int{0, 1, 2, 3}})
		}()
		time.Sleep(time.Second)
		require.ErrorIs(t, leader.Change(t.Context(), Members{Voters: []int{0}}), ErrChanging)
		require.ErrorIs(t, <-first, ErrBehind)
		require.Equal(t, consensus.Servers(3), membersOf(leader), "the change is undone")

		next := c.nodes[(leader.id+1)%3]
		next.crash()
		go func() { first <- leader.TransferLeadership(context.Background(), next.id) }()
		time.Sleep(time.Millisecond)
		require.ErrorIs(t, leader.Change(t.Context(), Members{Voters: []int{0}}), ErrTransferring)
		require.ErrorIs(t, <-first, ErrTransferTimeout)
		require.NoError(t, leader.Change(t.Context(), Members{Voters: []int{leader.id}}))
		_, _, ok := leader.Start("alone")
		require.True(t, ok)
		c.eventually(time.Second, func() bool {
			commands := leader.commands()
			return commands[len(commands)-1] == "alone"
		}, "a commit")
	})
}

// A server that has joined can be given leadership, and can pass it on. A learner can't lead.
func TestTransferToNewServer(t *testing.T) {
	growing(t, 4, 3, func(t *testing.T, c *cluster) {
		leader, joined := c.lead(), c.nodes[3]
		members := Members{Voters: []int{0, 1, 2}, Learners: []int{3}}
		require.NoError(t, leader.Change(t.Context(), members))
		require.ErrorIs(t, leader.TransferLeadership(t.Context(), 3), ErrNoPeer)
		require.NoError(t, leader.Change(t.Context(), consensus.Servers(4)))
		require.NoError(t, leader.TransferLeadership(t.Context(), 3))
		require.Equal(t, joined, c.lead())
		require.NoError(t, joined.TransferLeadership(t.Context(), leader.id))
	})
}

// Callers may reuse the members that they pass to Change, and extend those that they get.
func TestMembersAreNotShared(t *testing.T) {
	growing(t, 4, 3, func(t *testing.T, c *cluster) {
		hosts := make([]*testHost, len(c.nodes))
		for i, n := range c.nodes {
			n.crash()
			hosts[i] = &testHost{pace: 1}
			n.change = func(c *Config) { c.Host = hosts[i] }
			n.start()
		}
		leader := c.lead()
		hosts[leader.id].pause()
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		defer cancel()
		to := Members{Voters: []int{0, 1, 2}, Learners: []int{3}}
		require.ErrorIs(t, leader.Change(ctx, to), context.DeadlineExceeded)
		to.Learners[0] = 4
		hosts[leader.id].resume()
		want := Members{Voters: []int{0, 1, 2}, Learners: []int{3}}
		c.eventually(time.Second, func() bool { return membersOf(leader).Equal(want) }, "a change")

		one, other := membersOf(leader), membersOf(leader)
		one.Voters, other.Voters = append(one.Voters, 7), append(other.Voters, 8)
		require.Equal(t, []int{0, 1, 2, 7}, one.Voters)
	})
}

// A transport relies on SenderOf to compare each request of a peer with the caller's certificate.
func TestSenderOfKnowsTheRequestOfEachHandler(t *testing.T) {
	rf, handlers := new(Raft), 0
	for method := range reflect.TypeOf(rf).Methods() {
		f := method.Type
		if f.NumIn() != 3 || f.NumOut() != 0 || f.In(2).Kind() != reflect.Pointer {
			continue
		}
		handlers++
		hasHeader := method.Name != "KeepAlive" // which always checks its own fields
		senderOf := func(id int64, header string) (int, error) {
			args := reflect.New(f.In(1).Elem())
			if hasHeader {
				args.Elem().FieldByName("Header").SetString(header)
			}
			args.Elem().FieldByNameFunc(func(name string) bool {
				return name == "From" || name == "LeaderID" || name == "CandidateID"
			}).SetInt(id)
			return rf.SenderOf(args.Interface())
		}
		id, err := senderOf(7, "header")
		require.NoError(t, err, method.Name)
		require.Equal(t, 7, id, method.Name)
		_, err = senderOf(7, "")
		require.Equal(t, hasHeader, err != nil, "%s without a header", method.Name)
		_, err = senderOf(-1, "header")
		require.Error(t, err, "%s from no server", method.Name)
	}
	require.GreaterOrEqual(t, handlers, 5)
	id, err := rf.SenderOf(new(int))
	require.NoError(t, err)
	require.Equal(t, -1, id)
}
