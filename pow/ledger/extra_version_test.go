package ledger

import (
	"maps"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/format"
)

// releasedDisk returns the disk after the story. Releases b045d1c and 4ec09759 wrote the same.
func releasedDisk(t *testing.T) *disk {
	d := newDisk()
	for _, name := range []string{logFile, coinsFile} {
		b, err := os.ReadFile("testdata/stored/" + name)
		require.NoError(t, err)
		require.NoError(t, d.Replace(map[string][]byte{name: b}))
	}
	return d
}

func TestDiskOfReleasesOpens(t *testing.T) {
	d := releasedDisk(t)
	w := openWorld(t, smallNet(), d)
	require.Equal(t, "3cf79a7d0014c7b21f0b1b17ca941739b1d836bb7715a6d53f187c6e4d0a1603",
		w.chain.Tip().Hash.String())
	require.Equal(t, "859b8ddb975839d24d30c3b4b79f657383fbb94e62bcb983dc81cdc828943dbe",
		w.chain.UTXO().Digest().String())
	require.Len(t, w.chain.archive.txs, 15)

	w.salt = 100
	tip := w.grow(w.chain.Tree().Get(w.p.Genesis.Hash()), 14) // needs every undo record
	again := openWorld(t, smallNet(), d.restart(0)).chain
	require.Equal(t, tip.Hash, again.Tip().Hash)
	require.Equal(t, w.chain.UTXO().Digest(), again.UTXO().Digest())
}

func TestNewerDiskIsLeftUntouched(t *testing.T) {
	genesis := smallNet().Genesis.Hash()
	for _, name := range []string{logFile, coinsFile} {
		d := releasedDisk(t)
		d.files[name] = appendRecord(nil, networkRecord, append(genesis[:], storeVersion+1, 0))
		require.NoError(t, d.Append(logFile, []byte("torn")))
		before := maps.Clone(d.files)
		_, err := Open(Config{Params: smallNet(), Disk: d})
		require.ErrorIs(t, err, format.ErrNewer)
		require.NotErrorIs(t, err, ErrCorrupt)
		require.Equal(t, before, d.files)
	}
}
