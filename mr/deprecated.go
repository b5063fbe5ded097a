package mr

import (
	"fmt"

	"6.824/mr/store"
)

// Deprecated: Use [HeartbeatArgs].
type BeatArgs = HeartbeatArgs

// Deprecated: Use [HeartbeatReply].
type BeatReply = HeartbeatReply

// Deprecated: Use [Coordinator.Heartbeat].
func (c *Coordinator) Beat(args *BeatArgs, reply *BeatReply) { c.Heartbeat(args, reply) }

// Deprecated: Use [Coordinator.WorkerDied].
func (c *Coordinator) Gone(worker string) { c.WorkerDied(worker) }

// Cut cuts files into pieces of about size bytes. input opens a file; nil opens local files.
//
// Deprecated: Use [Stat] and [Splits].
func Cut(files []string, size int64,
	input func(name string) (store.Source, error)) (pieces []Piece, err error) {
	if size < 1 {
		return nil, fmt.Errorf("pieces must have at least one byte, not %d", size)
	}
	if input == nil {
		input = store.OpenFile
	}
	for _, name := range files {
		f, err := input(name)
		if err != nil {
			return nil, fmt.Errorf("input %s: %w", name, err)
		}
		pieces = append(pieces, cut(File{Name: name, Size: f.Size()}, size)...)
		if err := f.Close(); err != nil {
			return nil, fmt.Errorf("input %s: %w", name, err)
		}
	}
	return pieces, nil
}

// upgrade copies the deprecated fields to their replacements, unless those are set.
func (cfg *Config) upgrade() {
	if cfg.Splits == nil {
		for _, p := range cfg.Pieces {
			cfg.Splits = append(cfg.Splits, Split{p})
		}
	}
	if cfg.Machine == nil && cfg.Gate != nil {
		cfg.Machine = &gatedHost{cfg.Gate}
	}
}

// A gatedHost is a machine with an accurate clock that may be paused.
type gatedHost struct{ gate func() }

func (h *gatedHost) Pace() float64 { return 1 }
func (h *gatedHost) Gate()         { h.gate() }
