//go:build unix

package main

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/freeport"
)

// The folder is that of a release's node, which has mined 12 blocks for its own wallet.
func TestFolderOfReleaseOpens(t *testing.T) {
	for _, release := range []string{"184a5fc5", "599c6425", "33380b72", "3be58358", "08ad94e6",
		"fe66a795", "5710c6de"} {
		t.Run(release, func(t *testing.T) { openFolderOf(t, release) })
	}
}

func openFolderOf(t *testing.T, release string) {
	s := newSandbox(t)
	require.NoError(t, os.CopyFS(s.path("node"), os.DirFS("testdata/stored/"+release)))
	s.node("node")
	require.Equal(t, "12", s.cli("node", "getblockcount"))
	require.Equal(t, "150.00000000", s.cli("node", "getbalance"))

	// The wallet's keys still sign for those coins.
	to := s.cli("node", "getnewaddress")
	paid := s.cli("node", "sendtoaddress", to, "120")
	s.cli("node", "generatetoaddress", "1", to)
	require.Contains(t, s.cli("node", "getblock", s.cli("node", "getbestblockhash")), paid)
}

// storedFile returns a file of the release's folder, with one text replaced.
func storedFile(t *testing.T, name, old, replacement string) []byte {
	b, err := os.ReadFile("testdata/stored/184a5fc5/" + name)
	require.NoError(t, err)
	require.Contains(t, string(b), old)
	return []byte(strings.Replace(string(b), old, replacement, 1))
}

func TestOlderWalletOfReleaseFindsItsCoins(t *testing.T) {
	s := newSandbox(t)
	require.NoError(t, os.CopyFS(s.path("node"), os.DirFS("testdata/stored/184a5fc5")))
	older := storedFile(t, "wallet.json", `"keys": 2`, `"keys": 1`)
	require.NoError(t, os.WriteFile(s.path("node/wallet.json"), older, 0o600))
	require.NoError(t, os.Remove(s.path("node/wallet.wal")))
	s.node("node")
	fresh := s.cli("node", "getnewaddress")
	require.Equal(t, "150.00000000", s.cli("node", "getbalance"))
	require.NotContains(t, s.cli("node", "listunspent"), fresh)
}

func TestThousandthAddressAsksForABackup(t *testing.T) {
	s := newSandbox(t)
	require.NoError(t, os.Mkdir(s.path("node"), 0o700))
	keys := storedFile(t, "wallet.json", `"keys": 2`, `"keys": 999`)
	require.NoError(t, os.WriteFile(s.path("node/wallet.json"), keys, 0o600))
	node := s.node("node")
	s.cli("node", "getnewaddress")
	require.NotContains(t, node.output(), "back up")
	s.cli("node", "getnewaddress")
	require.Contains(t, node.output(), "back up wallet.json again")
}

func TestNodeTakesSettingsThatAUserHasWritten(t *testing.T) {
	s := newSandbox(t)
	s.node("a")
	unused, err := freeport.Addr()
	require.NoError(t, err)
	require.NoError(t, os.Mkdir(s.path("b"), 0o700))
	require.NoError(t, os.WriteFile(s.path("b/node.json"), []byte(`{"comment": "ours", "peers": [`+
		`{"name": "a", "addr": "`+unused+`"}, {"name": "a", "addr": "`+s.addrOf("a")+`"}]}`),
		0o600))
	b := s.node("b")
	require.Contains(t, b.output(), "have one name")
	s.awaitAnswer("1", "b", "getconnectioncount")

	s.cli("b", "stop")
	b.wait()
	require.NoError(t, os.Remove(s.path("b/wallet.json"))) // it has no transactions
	require.Contains(t, s.node("b").output(), "restore that from a backup")
}

func TestDamagedFileIsNamedAndLeftAlone(t *testing.T) {
	s := newSandbox(t)
	refuses := func(file string, contents []byte) {
		t.Helper()
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/stored/184a5fc5")))
		path := dir + "/" + file
		require.NoError(t, os.Remove(path))
		if contents != nil {
			require.NoError(t, os.WriteFile(path, contents, 0o600))
		}
		p := s.start(nodeArgs(dir)...)
		s.awaitOutput(p, "\n")
		require.Regexp(t, "^pow node: .*"+file, p.output(), "%.300s", contents)
		require.Equal(t, 1, p.wait())
		after, _ := os.ReadFile(path)
		require.Equal(t, string(contents), string(after))
	}
	addr, err := freeport.Addr()
	require.NoError(t, err)
	peer := func(name string) string { return `{"name": "` + name + `", "addr": "` + addr + `"}` }
	refuses("wallet.json", nil)
	for _, file := range []string{"node.json", "wallet.json", "wallet.wal"} {
		for _, contents := range []string{"", "null", "{}"} {
			refuses(file, []byte(contents))
		}
	}
	for _, edit := range [][3]string{
		{"node.json", `"version": 1`, `"version": 0`},
		{"node.json", `"name": "node"`, `"name": ""`},
		{"node.json", `"name": "node"`, `"name": "node", "name": "other"`},
		{"node.json", `:27190"`, `"`},
		{"node.json", `"127.0.0.1:27191"`, `27191`},
		{"node.json", `"rpc"`, `"advertise": "here", "rpc"`},
		{"node.json", `"peers"`, `"peer"`},
		{"node.json", `null`, `[null]`},
		{"node.json", `null`, `[{"addr": "127.0.0.1:0"}]`},
		{"node.json", `null`, "[" + peer("a b") + "]"},
		{"node.json", `null`, "[" + peer("node") + "]"},
		{"wallet.json", `"version": 1`, `"version": "1"`},
		{"wallet.json", `"/jEV`, `"`},
		{"wallet.json", `"keys": 2`, `"keys": -2`},
		{"wallet.json", `"pow1`, `"pow2`},
		{"wallet.json", `}`, `}}`},
	} {
		refuses(edit[0], storedFile(t, edit[0], edit[1], edit[2]))
	}
}
