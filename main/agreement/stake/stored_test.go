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

// The log is that of a single validator after ten slots. It is converted, and opens again.
func TestStoredChainGoesOn(t *testing.T) {
	log, err := os.ReadFile("testdata/stored/4ec09759.wal")
	require.NoError(t, err)
	keys := auth.NewKeys(1, 1)[0]
	cfg := Config{Keys: keys, Lottery: NewLottery(keys), SlotTime: time.Second}
	cfg.Genesis = []Validator{NewValidator(1, cfg.Lottery)}
	synctest.Test(t, func(t *testing.T) {
		d := disk.New(rand.New(rand.NewPCG(1, 1)), disk.Events{Wrote: func(disk.Write) {}})
		require.NoError(t, d.Open().Replace(map[string][]byte{"log": log}))
		for height := 10; height <= 11; height++ {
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
