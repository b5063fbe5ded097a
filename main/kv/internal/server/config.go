package server

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"6.824/labrpc/tcp"
	"6.824/main/internal/kvproto"
	"6.824/raft/consensus"
	"6.824/raft/replicated/host"
)

// Config has the flags of kv serve. Where one is zero, the server's folder or the default counts.
type Config struct {
	Dir     string
	Name    string
	Cluster string
	Hash    bool
	Join    bool              // the server is not among the first of its group
	Peers   map[string]string // addresses by name, with the server's own

	Listen, Etcd, HTTP string // the last two may be Off
	Tuning
	Security func(name string) (tcp.Security, error) // given the server's name
	Logger   *slog.Logger
}

// Tuning has the settings of Raft that flags can change.
type Tuning struct {
	ElectionTimeout time.Duration `json:"electionTimeout"`
	Heartbeat       time.Duration `json:"heartbeat"`
	MaxLog          int           `json:"maxLog"` // see rsm.Config.MaxRaftState
}

// DefaultTuning is that of a new server without flags.
var DefaultTuning = Tuning{consensus.DefaultElectionTimeout, consensus.DefaultHeartbeat,
	host.MaxLog}

func (t Tuning) or(other Tuning) Tuning {
	return Tuning{cmp.Or(t.ElectionTimeout, other.ElectionTimeout),
		cmp.Or(t.Heartbeat, other.Heartbeat), cmp.Or(t.MaxLog, other.MaxLog)}
}

const (
	// Off is the address of a port that stays closed.
	Off = "off"
	// DefaultEtcd is where etcd's clients look first.
	DefaultEtcd = "127.0.0.1:2379"
)

// check finds the mistakes that need no look at the folder.
func (c Config) check() error {
	if c.ElectionTimeout < 0 || c.Heartbeat < 0 || c.MaxLog < 0 {
		return errors.New("-election-timeout, -heartbeat and -max-log must be positive")
	}
	for _, name := range slices.Sorted(maps.Keys(c.Peers)) {
		if _, err := kvproto.ParseName(name); err != nil {
			return fmt.Errorf("-peers: %w", err)
		}
	}
	if err := host.CheckAddrs(c.Peers); err != nil {
		return fmt.Errorf("-peers: %w", err)
	}
	return nil
}
