package pow

import (
	"errors"
	"log/slog"
	"maps"
	"math"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/loop"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// memoryDisk is a [ledger.Seeker] on which one write or read can fail.
type memoryDisk struct {
	files               map[string][]byte
	writes, reads       int
	syncs               int
	failWrite, failRead int
}

var errDisk = errors.New("the disk has failed")

func (d *memoryDisk) Replace(files map[string][]byte) error {
	if d.writes++; d.writes == d.failWrite {
		return errDisk
	}
	if d.files == nil {
		d.files = map[string][]byte{}
	}
	maps.Copy(d.files, files)
	return nil
}

func (d *memoryDisk) Append(file string, b []byte) error {
	return d.Replace(map[string][]byte{file: append(d.files[file], b...)})
}

func (d *memoryDisk) Sync() error {
	d.syncs++
	return d.Replace(nil)
}

func (d *memoryDisk) Size(file string) int { return len(d.files[file]) }

func (d *memoryDisk) Read(file string) ([]byte, bool) {
	b, ok := d.files[file]
	return b, ok
}

func (d *memoryDisk) ReadAt(file string, b []byte, offset int64) error {
	if d.reads++; d.reads == d.failRead {
		return errDisk
	}
	copy(b, d.files[file][offset:])
	return nil
}

func validConfig() Config {
	return Config{Params: rigParams(), Name: "node", Rand: rand.New(rand.NewPCG(1, 2))}
}

func TestEachMistakeInAConfigIsRefused(t *testing.T) {
	for i, spoil := range []func(*Config){
		func(c *Config) { c.Params = nil },
		func(c *Config) { c.Rand = nil },
		func(c *Config) { c.Name = "" },
		func(c *Config) { c.HashRate = -math.SmallestNonzeroFloat64 },
		func(c *Config) { c.Limits.Headers = -1 },
		func(c *Config) { c.Limits.Txs = -1 },
		func(c *Config) { c.Limits.RequestTime = -1 },
	} {
		cfg := validConfig()
		spoil(&cfg)
		_, err := Make(cfg)
		require.Error(t, err, i)
	}
}

func TestDefaults(t *testing.T) {
	n, err := Make(validConfig())
	require.NoError(t, err)
	defer n.Kill()
	require.Equal(t, Limits{
		GateDepth: 144, Pending: 16_000_000, Headers: 500, Blocks: 16, Txs: 100, Wanted: 1000,
		Orphans: 100, OrphanBytes: 1_000_000, Mailbox: 1000, Announced: 200,
		RequestTime: 5 * time.Second, Poll: 10 * time.Second, Ban: time.Hour,
	}, n.cfg.Limits)
	require.Same(t, slog.Default(), n.cfg.Logger)
	require.NotNil(t, n.cfg.Sigs)

	cfg := validConfig()
	cfg.Limits = Limits{workAt(1), 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, time.Second, time.Hour, 13}
	cfg.Sigs, cfg.Logger = ledger.NewSigCache(1), slog.New(slog.DiscardHandler)
	cfg.Host = struct{ loop.Host }{loop.Real}
	n, err = Make(cfg)
	require.NoError(t, err)
	defer n.Kill()
	require.Equal(t, cfg.Limits, n.cfg.Limits)
	require.Same(t, cfg.Logger, n.cfg.Logger)
	require.Same(t, cfg.Sigs, n.cfg.Sigs)
	require.Equal(t, cfg.Host, n.cfg.Host)
}

// Started comes before Make returns. It has all blocks, unless nobody wants them: then they are
// not even read. Whichever read fails, no node starts.
func TestStartedEvent(t *testing.T) {
	disk := &memoryDisk{}
	onRig(t, Config{Disk: disk}, func(r *rig) {
		r.branch("m", "g", 2)
		r.give("m1 m2")
		var events []Event
		observe := func(e Event) { events = append(events, e) }
		start := func(change func(*Config)) error {
			cfg := validConfig()
			cfg.Disk, cfg.CacheBytes, disk.reads, events = disk, -1, 0, nil
			change(&cfg)
			n, err := Make(cfg)
			if err == nil {
				n.Kill()
			}
			return err
		}
		require.NoError(r, start(func(c *Config) { c.Observe, c.OmitChain = observe, true }))
		require.Len(r, events, 1)
		want := Event{Kind: Started, Tip: events[0].Tip, Supply: 100 * consensus.Coin}
		require.Equal(r, want, events[0])
		require.Equal(r, "m2", r.names[want.Tip.Hash])
		fewest := disk.reads
		require.NoError(r, start(func(*Config) {}))
		require.Equal(r, fewest, disk.reads)

		require.NoError(r, start(func(c *Config) { c.Observe = observe }))
		require.Equal(r, []*ledger.Block{r.blocks["m1"], r.blocks["m2"]},
			events[0].Change.Connected)
		for disk.failRead = disk.reads; disk.failRead > 0; disk.failRead-- {
			require.ErrorIs(r, start(func(c *Config) { c.Observe = observe }), errDisk)
			require.Empty(r, events)
		}
	})
}

// Whichever write fails, the node reports that and nothing else, and is dead.
func TestFailedWriteStopsTheNode(t *testing.T) {
	for name, c := range map[string]struct {
		writes int
		act    func(*rig, *puppet)
	}{
		"announced": {1, func(_ *rig, a *puppet) { a.announce("m3") }},
		"headers":   {1, func(_ *rig, a *puppet) { a.sendHeaders("m3") }},
		"blocks":    {3, func(_ *rig, a *puppet) { a.sendBlocks("m1 m2") }},
		"mined": {3, func(r *rig, _ *puppet) {
			_, err := r.n.Generate(r.Context(), ledger.Key{})
			require.ErrorIs(r, err, errDisk)
		}},
	} {
		for write := 1; write <= c.writes; write++ {
			disk := &memoryDisk{}
			onRig(t, Config{Disk: disk}, func(r *rig) {
				r.branch("m", "g", 3)
				a := r.add("a")
				r.giveHeaders("m1 m2")
				a.announce("m2")
				r.ignore()
				disk.failWrite = disk.writes + write
				c.act(r, a)
				r.expect("failed")
				require.ErrorIs(r, r.events[0].Err, errDisk, name)
				require.ErrorIs(r, r.n.Err(), errDisk, name)
				require.Error(r, r.n.alive.Err(), name)
				require.ErrorIs(r, r.n.AddPeer(Peer{Name: "b"}), ErrDead, name)
			})
		}
	}
}

// Whichever read fails, the query that needs it gets an error, and the node has stopped by then.
func TestFailedReadIsNoAnswer(t *testing.T) {
	for name, query := range map[string]func(*rig) error{
		"Confirmations": func(r *rig) error {
			_, err := r.n.Confirmations(r.blocks["m1"].Txs[0].ID())
			return err
		},
		"History": func(r *rig) error {
			_, err := r.n.History(r.payer.Key())
			return err
		},
		"View": func(r *rig) error {
			return r.n.View(func(c *ledger.Chain, _ *ledger.Pool) {
				c.Block(r.blocks["m1"].Hash())
				c.Spent(r.blocks["m2"].Hash())
			})
		},
	} {
		for read := 1; read <= 4; read++ { // two blocks and their undo records
			disk := &memoryDisk{}
			onRig(t, Config{Disk: disk, CacheBytes: -1}, func(r *rig) {
				r.branch("m", "g", 2)
				r.give("m1 m2")
				disk.failRead = disk.reads + read
				err := query(r)
				require.ErrorIs(r, err, ErrDead, name)
				require.ErrorIs(r, err, errDisk, name)
				require.ErrorIs(r, r.n.Err(), errDisk, name)
				r.expect("failed")
			})
		}
	}
}

// The calls share a turn of the loop with the failed read.
func TestNothingIsAnsweredAfterAFailedRead(t *testing.T) {
	disk := &memoryDisk{}
	onRig(t, Config{Disk: disk, CacheBytes: -1}, func(r *rig) {
		r.fund(1)
		disk.failRead = disk.reads + 1
		r.n.post(func() { time.Sleep(time.Second) })
		synctest.Wait()
		r.n.post(func() { r.n.chain.Block(r.blocks["m1"].Hash()) })
		served := make(chan bool, 1)
		go func() { served <- r.n.awaitUnsolicited(r.n.strangers, func() {}) }()
		require.ErrorIs(r, r.n.Submit(r.txs["t1"]), ErrDead)
		require.False(r, <-served)
		require.Empty(r, r.pool())
		r.expect("failed")
	})
}

// The new tip is durable, but the snapshot of the coins after it fails.
func TestFailedSnapshotAnnouncesNoTip(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		disk := &memoryDisk{}
		chain, err := ledger.Open(ledger.Config{Params: rigParams(), Disk: disk, SnapshotEvery: 1})
		require.NoError(r, err)
		r.do(func() { r.n.chain, disk.failWrite = chain, disk.writes+4 })
		r.branch("m", "g", 1)
		r.join("a")
		block := ledger.Checked(rigParams(), r.blocks["m1"])
		accept := func() error { return r.n.acceptBlocks(block) }
		require.ErrorIs(r, r.n.onLoop(accept), errDisk)
		r.expect("failed")
		require.Equal(r, 1, chain.Height())
	})
}

func TestKillTakesEffectAtOnce(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.n.Kill()
		require.False(r, r.n.post(func() {}))
		require.Error(r, r.n.alive.Err())
		synctest.Wait()
		require.NoError(r, r.n.Err())
	})
}

func TestStartAsksEveryPeer(t *testing.T) {
	onRig(t, Config{}, func(r *rig) {
		r.join("a")
		r.join("b")
		r.do(r.n.onStart)
		r.expect("a GetHeaders g", "b GetHeaders g")
	})
}
