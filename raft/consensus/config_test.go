package consensus

import (
	"math/rand/v2"
	"slices"
	"strings"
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
		"Rand is nil":     func(c *Config, _ *Restored) { c.Rand = nil },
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

func TestNewAcceptsExactlyWhatARaftCanHaveWritten(t *testing.T) {
	cfg := Config{Members: Servers(1), Rand: rand.New(rand.NewPCG(1, 1))}
	small := []int{-1, 0, 1, 2}
	for _, term := range small {
		for _, index := range small {
			for _, snapshotTerm := range small {
				for _, terms := range [][]int{nil, {0}, {1}, {2}, {1, 1}, {1, 2}, {2, 1}, {3}} {
					r := Restored{HardState: HardState{term, nobody}, SnapshotIndex: index,
						SnapshotTerm: snapshotTerm}
					for _, term := range terms {
						r.Entries = append(r.Entries, Entry{Term: term})
					}
					sound := slices.IsSorted(slices.Concat([]int{0, snapshotTerm}, terms,
						[]int{term})) &&
						!slices.Contains(terms, 0) && min(index, 1) == min(snapshotTerm, 1)
					_, err := New(cfg, r)
					require.Equal(t, sound, err == nil, "%+v: %v", r, err)
				}
			}
		}
	}
}

func TestEachLimitIsExact(t *testing.T) {
	for name, set := range map[string]func(c *Config, r *Restored, beyond int){
		"least ID":     func(c *Config, _ *Restored, d int) { c.ID = -d },
		"largest ID":   func(c *Config, _ *Restored, d int) { c.ID = maxServer + d },
		"least member": func(c *Config, _ *Restored, d int) { c.Members.Voters = []int{-d} },
		"largest member": func(c *Config, _ *Restored, d int) {
			c.Members.Voters = []int{maxServer + d}
		},
		"least vote":   func(_ *Config, r *Restored, d int) { r.VotedFor = nobody - d },
		"largest vote": func(_ *Config, r *Restored, d int) { r.VotedFor = maxServer + d },
		"Heartbeat": func(c *Config, _ *Restored, d int) {
			c.Heartbeat = DefaultElectionTimeout - 1 + time.Duration(d)
		},
		"MaxTransferBytes": func(c *Config, r *Restored, d int) {
			c.MaxTransferBytes, r.Snapshot = 8, make([]byte, 8+d)
		},
		"MaxSnapshotBytes": func(c *Config, r *Restored, d int) {
			c.MaxTransferBytes, c.MaxSnapshotBytes, r.Snapshot = 8, 9, make([]byte, 9+d)
		},
		"smaller MaxSnapshotBytes": func(c *Config, r *Restored, d int) {
			c.MaxSnapshotBytes, r.Snapshot = 9, make([]byte, 9+d)
		},
	} {
		for beyond := range 2 {
			cfg, restored := Config{Rand: rand.New(rand.NewPCG(1, 1))}, Restored{}
			set(&cfg, &restored, beyond)
			_, err := New(cfg, restored)
			require.Equal(t, beyond > 0, err != nil, "%s: %v", name, err)
			if i := strings.Index(name, "Max"); i >= 0 && beyond > 0 {
				require.ErrorContains(t, err, name[i:], "the error names the setting")
			}
		}
	}
}

func TestEachSettingHasItsDefault(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	want := Config{Rand: r, Members: Servers(2),
		ElectionTimeout: DefaultElectionTimeout, Heartbeat: DefaultHeartbeat,
		CommitDelay: DefaultCommitDelay, MaxInflight: DefaultMaxInflight,
		MaxInflightBytes: DefaultMaxInflightBytes, MaxBatchBytes: DefaultMaxBatchBytes,
		SnapshotChunk: DefaultSnapshotChunk, SnapshotRate: DefaultSnapshotRate,
		MaxTransferBytes: DefaultMaxTransferBytes, MaxSnapshotBytes: DefaultMaxTransferBytes,
		TailBytes: DefaultTailBytes, MaxBacklogBytes: DefaultMaxBacklogBytes}
	got := Config{Rand: r, Members: Servers(2)}
	require.NoError(t, got.complete())
	require.Equal(t, want, got)

	want.Members, want.TailBytes = Servers(3), 1
	got = want
	require.NoError(t, got.complete())
	require.Equal(t, want, got, "what is set stays")
}
