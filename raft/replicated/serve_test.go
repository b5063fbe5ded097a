package replicated_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/wal/files"
	"6.824/labrpc/tcp"
	"6.824/raft"
	"6.824/raft/replicated"
	"6.824/raft/replicated/host"
)

func TestFirstStartWaitsForAllAndLaterOnesForAMajority(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	stopTwo := c.start(0, 1)
	c.awaitLog(`waiting_for="[s2 at ` + c.Addrs[2])
	stopThird := c.start(2)
	c.write("abc", 3)
	stopTwo()
	stopThird()

	c.Addrs[2] = freeAddr(t)
	c.start(0, 2)
	c.write("d", 4)
	c.awaitLog("peer=s1 addr=" + c.Addrs[1] + " err=")
	c.start(1)
	for _, text := range []string{"msg=started service=tally name=s0 addr=" + c.Addrs[0],
		"empty=true", "empty=false", `msg="elected leader"`, `msg="new term"`, "msg=stopped",
		"reached a peer"} {
		c.awaitLog(text)
	}
}

func TestMistakesInTheDescriptionAreRefused(t *testing.T) {
	type service = replicated.Service[string, int]
	one, dir := []string{freeAddr(t)}, filepath.Join(t.TempDir(), "data")
	for want, s := range map[string]service{
		`name ""`:                {Addrs: one},
		`name "../a"`:            {Name: "../a", Addrs: one},
		"no addresses":           {Name: "a"},
		"s0 and s1 have one":     {Name: "a", Addrs: []string{one[0], one[0]}},
		`s1="" is no HOST:PORT`:  {Name: "a", Addrs: []string{one[0], ""}},
		`":0" is no HOST:PORT`:   {Name: "a", Addrs: []string{":0"}},
		"exclude each other":     {Name: "a", Addrs: one, Certs: dir, Insecure: true},
		"the certificate of":     {Name: "a", Addrs: one, Certs: dir},
		"invalid:1 is not on lo": {Name: "a", Addrs: []string{one[0], "host.invalid:1"}},
	} {
		require.ErrorContains(t, s.Serve(t.Context(), &tally{}, 0, dir), want)
		_, err := s.Dial()
		require.ErrorContains(t, err, want)
	}
	s := service{Name: "a", Addrs: one}
	require.ErrorContains(t, s.Serve(t.Context(), &tally{}, 1, dir), "no server 1")
	require.ErrorContains(t, s.Serve(t.Context(), &tally{}, -1, dir), "no server -1")
	require.ErrorContains(t, s.Serve(t.Context(), &tally{}, 0, ""), "needs a folder")
	require.ErrorContains(t, s.Serve(t.Context(), nil, 0, dir), "needs a machine")
	require.NoDirExists(t, dir)
}

func TestWhatIsInUseIsRefused(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2)
	c.start(0)
	c.awaitLog("msg=started")
	require.ErrorIs(t, c.serve(1, c.folder(0)), files.ErrLocked)
	require.ErrorContains(t, c.serve(0, c.folder(1)), c.Addrs[0])
	require.NoDirExists(t, c.folder(1))
}

func TestFoldersOfOthersAreRefusedAndStayUsable(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2)
	stop := c.start(0, 1)
	c.write("abc", 3)
	stop()

	require.ErrorIs(t, c.serve(0, c.folder(1)), raft.ErrIdentity)
	require.ErrorContains(t, c.serve(0, c.dir), `is not empty: it has "0"`)
	renamed, longer, shorter := c.Service, c.Service, c.Service
	renamed.Name = "other"
	longer.Addrs = append(c.Addrs[:2:2], freeAddr(t))
	shorter.Addrs = c.Addrs[:1]
	for want, s := range map[string]replicated.Service[string, int]{
		`belongs to the service "tally"`:      renamed,
		"began with 2 servers, but now has 3": longer,
		"began with 2 servers, but now has 1": shorter,
	} {
		require.ErrorContains(t, s.Serve(c.context(), &tally{}, 0, c.folder(0)), want)
	}
	c.start(0, 1)
	c.write("d", 4)
}

func TestServerWithoutItsDataDoesNotRejoin(t *testing.T) {
	t.Parallel()
	c, other := newCluster(t, 3), newCluster(t, 3)
	for _, c := range []*cluster{c, other} {
		stopTwo, stopThird := c.start(0, 2), c.start(1)
		c.write("abc", 3)
		stopThird()
		c.write("d", 4) // server 2 now has a commit, since it is needed for a majority
		stopTwo()
	}
	c.start(0, 1)
	c.write("e", 5)

	require.NoError(t, os.Remove(filepath.Join(c.folder(2), "state.wal")))
	require.ErrorContains(t, c.serve(2, c.folder(2)), "has lost its file state.wal")
	require.NoError(t, os.RemoveAll(c.folder(2)))
	require.ErrorIs(t, c.serve(2, c.folder(2)), raft.ErrLostState)
	require.ErrorIs(t, c.serve(2, other.folder(2)), raft.ErrIdentity)
	c.write("f", 6)
}

func TestSnapshotsBoundTheLogAndFilesArePrivate(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	stop := c.start(0)
	const size, writes = host.MaxLog / 8, 20
	for i := range writes {
		c.write(strings.Repeat("x", size), (i+1)*size)
	}
	stop()
	var stored int64
	require.NoError(t, filepath.Walk(c.folder(0), func(path string, f fs.FileInfo, _ error) error {
		stored += f.Size()
		require.True(t, runtime.GOOS == "windows" || f.Mode()&0o077 == 0, path)
		return nil
	}))
	require.Less(t, stored, int64(2*host.MaxLog))
	c.start(0)
	c.write("x", writes*size+1)
}

func TestServeReturnsThePanicOfItsMachine(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	client, written := dial(t, c.Service), make(chan error)
	go func() {
		_, err := client.Write(t.Context(), "panic")
		written <- err
	}()
	require.ErrorContains(t, c.serve(0, c.folder(0)), "an impossible write")
	client.Close()
	require.ErrorIs(t, <-written, replicated.ErrMaybe)
}

func TestServerWithCertificatesNeedsThemOfItsClients(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2)
	c.Certs = t.TempDir()
	require.NoError(t, tcp.MakeCerts(c.Certs, tcp.Holder{Name: "s0", Peer: true},
		tcp.Holder{Name: "s1", Peer: true}, tcp.Holder{Name: "client"}))
	c.start(0, 1)
	c.write("abc", 3)

	c.Certs = ""
	awaitError(t, dial(t, c.Service), "only one side uses certificates")
}
