package stake

import (
	"math/rand/v2"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/loop"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/step"
)

// Each log is that of a single validator, with a block per slot. It opens, grows and opens again.
func TestStoredChainGoesOn(t *testing.T) {
	t.Run("4ec09759", func(t *testing.T) { continueChain(t, "4ec09759.wal", 10) })
	t.Run("184a5fc5", func(t *testing.T) { continueChain(t, "184a5fc5.wal", 11) })
	t.Run("08ad94e6", func(t *testing.T) { continueChain(t, "08ad94e6.wal", 10) })
	t.Run("fe66a795", func(t *testing.T) { continueChain(t, "fe66a795.wal", 10) })
	t.Run("5710c6de", func(t *testing.T) { continueChain(t, "5710c6de.wal", 10) })
}

func continueChain(t *testing.T, file string, blocks int) {
	log, err := os.ReadFile("testdata/stored/" + file)
	require.NoError(t, err)
	keys := auth.NewKeys(1, 1)[0]
	cfg := Config{Keys: keys, Lottery: NewLottery(keys), SlotTime: time.Second}
	cfg.Genesis = []Validator{NewValidator(1, cfg.Lottery)}
	synctest.Test(t, func(t *testing.T) {
		d := disk.New(rand.New(rand.NewPCG(1, 1)), disk.Events{Wrote: func(disk.Write) {}})
		require.NoError(t, d.Open().Replace(map[string][]byte{"log": log}))
		for height := blocks; height <= blocks+1; height++ {
			r, err := Start(step.Config{Host: loop.Real, Disk: d.Open()}, time.Second,
				func() time.Duration { return time.Duration(height+1) * time.Second },
				func(written []Record) step.Core[Record] {
					c := New(cfg, written).(*core)
					require.Equal(t, height, c.head.state.height)
					require.Equal(t, 2, c.last.Target.Epoch)
					return c
				})
			require.NoError(t, err)
			synctest.Wait()
			r.Close()
		}
	})
}

// released returns a configuration with one validator and one newcomer, and a chain as 4ec09759
// made it: without renewals, and with any change in its first block.
func released(blocks, tickets int, changes ...Change) (cfg Config, written []Record) {
	keys := auth.NewKeys(2, 1)[0]
	l := newLottery(keys, "lottery", tickets)
	cfg = Config{Keys: keys, Lottery: l, SlotTime: time.Second,
		Genesis: []Validator{NewValidator(10, l), NewValidator(0, l)}}
	b := &Block{}
	for slot := 1; slot <= blocks; slot++ {
		b = &Block{Slot: slot, Parent: b.Digest(), Reveal: l[slot], Changes: changes}
		b.Signature = keys.Sign(b.Digest())
		written, changes = append(written, Record{Block: b}), nil
	}
	return cfg, written
}

func TestStoredChangesStand(t *testing.T) {
	keys := auth.NewKeys(2, 1)
	for _, change := range []Change{NewChange(1, 1000, keys[1]), NewChange(0, 0, keys[0])} {
		cfg, written := released(3, 64, change)
		c := New(cfg, written).(*core)
		require.NoError(t, c.ReplayErr())
		require.Equal(t, 3, c.head.state.height)

		for upgradeSlot, height := range []int{0, 0, 1} {
			cfg.UpgradeSlot = upgradeSlot
			c = New(cfg, nil).(*core)
			c.receive(written[0].Block, 1, &step.Output[Record]{})
			require.Equal(t, height, c.head.state.height, "from the network")
		}
	}
}

func TestLateRenewal(t *testing.T) {
	const tickets = 64
	for stored, uncounted := range map[int]int{tickets - 2: 0, tickets - 1: 2, tickets: 2} {
		c := New(released(stored, tickets)).(*core)
		for c.slot++; c.slot < 2*tickets+5; c.slot++ {
			c.propose(&step.Output[Record]{})
			require.Equal(t, c.slot, c.head.state.height, "%d stored blocks", stored)
			require.Equal(t, c.slot > tickets && c.slot <= tickets+uncounted,
				c.head.state.randomness == c.head.parent.state.randomness, "slot %d", c.slot)
		}
	}
}

// A log of 4ec09759 does not name its keys. It must neither open empty nor be relabelled.
func TestStoredChainRefusesOtherKeys(t *testing.T) {
	log, err := os.ReadFile("testdata/stored/4ec09759.wal")
	require.NoError(t, err)
	v := disk.New(rand.New(rand.NewPCG(1, 1)), disk.Events{Wrote: func(disk.Write) {}}).Open()
	require.NoError(t, v.Replace(map[string][]byte{"log": log}))
	cfg, _ := released(0, 64)
	cfg.Keys = auth.NewKeys(2, 2)[0]
	_, err = Start(step.Config{Host: loop.Real, Disk: v}, time.Second,
		func() time.Duration { return time.Minute },
		func(written []Record) step.Core[Record] { return New(cfg, written) })
	require.ErrorIs(t, err, step.ErrIdentity)
	after, _ := v.Read("log")
	require.Equal(t, log, after)
}
