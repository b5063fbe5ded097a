package consensus

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// requireRemoved checks that a server soon knows of its removal, and then neither calls nor is
// called.
func requireRemoved(t *testing.T, c *cluster, id int) {
	t.Helper()
	c.run(3 * time.Second)
	require.True(t, c.hosts[id].node.Status().Removed)
	members, _ := c.hosts[id].node.KnownMembers()
	require.False(t, members.has(id))
	c.seen = func(from int, _ Status, out *Output) {
		for _, m := range out.Messages {
			require.NotContains(t, []int{from, m.To}, id)
		}
	}
	c.run(2 * time.Second)
	c.results()
}

func TestLeaderTellsRemovedServer(t *testing.T) {
	c := running(4, 3, Config{})
	c.step(0, ChangeMembers{Members: Servers(2)})
	c.settle()
	require.True(t, c.hosts[2].node.Status().Removed)
	require.False(t, c.hosts[3].node.Status().Removed, "it waits to be added")
	requireRemoved(t, c, 2)
	c.start(2)
	requireRemoved(t, c, 2)
}

// TestAbsentServerLearnsOfRemoval: voter 2 and learner 3 are away while they are removed.
func TestAbsentServerLearnsOfRemoval(t *testing.T) {
	for name, meanwhile := range map[string]func(*cluster){
		"nothing":        func(*cluster) {},
		"another leader": func(c *cluster) { c.step(0, Transfer{1}) },
		"all restart": func(c *cluster) {
			for id := range c.hosts {
				c.start(id)
			}
		},
		"compaction": func(c *cluster) {
			for id := range 2 {
				c.step(id, Compact{c.hosts[id].node.commitIndex, []byte("state")})
			}
		},
		"all replaced": func(c *cluster) {
			c.step(0, ChangeMembers{Members: Members{Voters: []int{4}}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := running(5, 3, Config{})
			require.NoError(t, c.change(t, []int{0, 1, 2}, 3))
			c.cut[2], c.cut[3] = true, true
			require.NoError(t, c.change(t, []int{0, 1}))
			meanwhile(c)
			c.run(time.Second)
			clear(c.cut)
			requireRemoved(t, c, 2)
			requireRemoved(t, c, 3)

			for id := range c.hosts {
				c.step(id, ChangeMembers{Members: Servers(5)})
			}
			c.run(time.Second)
			for _, h := range c.hosts {
				require.False(t, h.node.Status().Removed, "it was added again")
			}
		})
	}
}

func TestRemovedServerWithLaterTerm(t *testing.T) {
	c := running(3, 3, Config{})
	c.cut[2], c.hosts[2].disk.Term = true, 9
	c.start(2)
	c.step(0, ChangeMembers{Members: Servers(2)})
	c.settle()
	clear(c.cut)
	c.run(5 * time.Second)
	requireRemoved(t, c, 2)
	require.True(t, c.hosts[0].node.leadsIn(1))
}

// TestOutdatedNewsOfRemoval: a server that was added again does not believe one that has missed
// it.
func TestOutdatedNewsOfRemoval(t *testing.T) {
	c := running(4, 4, Config{})
	require.NoError(t, c.change(t, []int{0, 1, 2}))
	c.cut[1] = true
	require.NoError(t, c.change(t, []int{0, 1, 3}))
	c.cut = map[int]bool{0: true, 2: true}
	c.run(3 * time.Second)
	require.Equal(t, Leader, c.hosts[3].node.role)
}
