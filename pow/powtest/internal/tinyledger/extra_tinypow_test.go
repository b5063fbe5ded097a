package tinyledger_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/loop"
	"6.824/pow/powtest/internal/tinyledger"
)

// files is a disk in memory.
type files map[string][]byte

func (f files) Read(name string) ([]byte, bool) {
	raw, ok := f[name]
	return raw, ok
}

func (f files) Replace(changed map[string][]byte) error {
	maps.Copy(f, changed)
	return nil
}

// open starts a node that has no peers.
func open(t *testing.T, disk files, hashRate float64) *tinyledger.Node {
	n, err := tinyledger.Start(tinyledger.Config{Name: "ann", Disk: disk, Host: loop.Real,
		Rand: rand.New(rand.NewPCG(1, 2)), HashRate: hashRate, Difficulty: 100,
		Spacing: 3 * time.Millisecond, Period: 10})
	require.NoError(t, err)
	return n
}

// The test data has the text of each file of a disk of tinypow, by name. Its chain has a payment to
// ben, and goes past several changes of the difficulty.
func TestDiskOfReleaseOpens(t *testing.T) {
	stored, err := os.ReadFile("testdata/stored/tinypow-5710c6de.json")
	require.NoError(t, err)
	var texts map[string]string
	require.NoError(t, json.Unmarshal(stored, &texts))
	disk := files{}
	for name, text := range texts {
		disk[name] = []byte(text)
	}
	const (
		height = 46
		hash   = "0035cb1c4c6822ab4a005fe5baae2608500e97419924e2a66896fe68c9816021"
	)

	synctest.Test(t, func(t *testing.T) {
		n := open(t, disk, 20_000)
		require.EqualValues(t, 2293, n.Balance("ann"))
		time.Sleep(50 * time.Millisecond)
		n.Kill()
		synctest.Wait()

		n = open(t, disk, 0)
		defer n.Kill()
		chain := n.Chain()
		require.Greater(t, len(chain), height+1, "the chain has grown")
		require.Equal(t, hash, fmt.Sprintf("%x", chain[height].Hash))
		require.EqualValues(t, 3704, chain[height].Work)
		require.EqualValues(t, 7, n.Balance("ben"))
	})

	disk["block 1"] = bytes.Replace(disk["block 1"], []byte("ben"), []byte("bob"), 1)
	_, err = tinyledger.Start(tinyledger.Config{Disk: disk, Difficulty: 100})
	require.ErrorContains(t, err, "tinyledger: block ", "a changed block was believed")
}
