package consensus

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestNewValidates(t *testing.T) {
	entries := func(terms ...int) (list []Entry) {
		for _, term := range terms {
			list = append(list, Entry{Term: term})
		}
		return list
	}
	for want, change := range map[string]func(*Config, *Restored){
		"invalid ID -1": func(c *Config, _ *Restored) { c.ID = -1 },
		"server 1 is listed twice": func(c *Config, _ *Restored) {
			c.Members.Learners = []int{1}
		},
		"there is no voter": func(c *Config, _ *Restored) {
			c.Members = Members{Learners: []int{1}}
		},
		"invalid ID -3":   func(c *Config, _ *Restored) { c.Members.Learners = []int{-3} },
		"LeaseDrift 0.5":  func(c *Config, _ *Restored) { c.LeaseDrift = 0.5 },
		"LeaseDrift -0.1": func(c *Config, _ *Restored) { c.LeaseDrift = -0.1 },
		"no peer 1 in a cluster of 1": func(c *Config, _ *Restored) {
			c.Peers, c.Members = 1, Members{}
		},
		"Rand is nil": func(c *Config, _ *Restored) { c.Rand = nil },
		"Heartbeat 100ms must be less than ElectionTimeout 100ms": func(c *Config, _ *Restored) {
			c.ElectionTimeout = 100 * time.Millisecond
		},
		"vote for -2": func(_ *Config, r *Restored) { r.VotedFor = -2 },
		"malformed configuration in the restored snapshot": func(_ *Config, r *Restored) {
			r.Members = []byte{1}
		},
		"snapshot has index 4 and term 0": func(_ *Config, r *Restored) {
			r.SnapshotIndex = 4
		},
		"snapshot has 9 bytes, more than MaxTransferBytes 8": func(c *Config, r *Restored) {
			c.MaxTransferBytes, r.Snapshot = 8, make([]byte, 9)
		},
		"entry 2 has term 1, but follows term 2": func(_ *Config, r *Restored) {
			r.Term, r.Entries = 2, entries(2, 1)
		},
		"entry 1 has term 3, but follows term 0 and the current term is 2": func(_ *Config,
			r *Restored) {
			r.Term, r.Entries = 2, entries(3)
		},
		"snapshot has term 2, but the current term is 1": func(_ *Config, r *Restored) {
			r.Term, r.SnapshotIndex, r.SnapshotTerm = 1, 1, 2
		},
	} {
		cfg := Config{ID: 1, Members: Servers(3), Rand: rand.New(rand.NewPCG(1, 1))}
		restored := Restored{HardState: HardState{VotedFor: nobody}}
		change(&cfg, &restored)
		_, err := New(cfg, restored)
		require.ErrorContains(t, err, want)
	}
	_, err := New(Config{ID: 1, Members: Servers(3), Rand: rand.New(rand.NewPCG(1, 1))},
		Restored{HardState: HardState{Term: 2, VotedFor: nobody}, Entries: entries(1, 1, 2)})
	require.NoError(t, err)
}
