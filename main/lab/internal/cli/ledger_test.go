package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/learn/skeleton"
)

// ledgerWithoutWork returns a module whose nodes agree on a chain, but never search for a nonce
// and check nothing. changes are further pairs of an old and a new text of node.go.
func ledgerWithoutWork(t *testing.T, changes ...string) string {
	dir := filepath.Join(t.TempDir(), "mine")
	require.NoError(t, skeleton.Write("pow", dir, moduleDir))
	text := readFile(t, dir, "node.go")
	changes = append([]string{
		`"sync"`, `"slices"; "sync"; "time"`,
		"dead         atomic.Bool", "chain []wire.Block; dead atomic.Bool",
		"p.Serve(n)",
		"n.chain = []wire.Block{wire.Genesis(p.Difficulty)}; go n.mine(); p.Serve(n)",
		"Blocks() []wire.Block {", "Blocks() []wire.Block { return n.all() }\nfunc _() any {",
		"Tell(news *wire.News) {", `Tell(news *wire.News) {
			n.mu.Lock()
			defer n.mu.Unlock()
			if len(news.Blocks) > len(n.chain) { n.chain = news.Blocks }`,
	}, changes...)
	for i := 0; i < len(changes); i += 2 {
		require.Contains(t, text, changes[i])
		text = strings.ReplaceAll(text, changes[i], changes[i+1])
	}
	text += `
		func (n *Node) all() []wire.Block {
			n.mu.Lock()
			defer n.mu.Unlock()
			return slices.Clone(n.chain)
		}
		func (n *Node) mine() {
			for ; !n.dead.Load(); time.Sleep(time.Second) {
				n.mu.Lock()
				if h := len(n.chain); n.Rand.Float64() < n.HashRate/float64(n.Difficulty) {
					n.chain = append(n.chain, wire.Block{Prev: n.chain[h-1].Hash(), Height: h,
						Difficulty: n.Difficulty, Miner: n.Name, Reward: wire.Reward})
				}
				for _, p := range n.Peers {
					p.End.Send("Node.Tell", &wire.News{Blocks: n.chain})
				}
				n.mu.Unlock()
			}
		}`
	require.NoError(t, os.WriteFile(filepath.Join(dir, "node.go"), []byte(text), 0o644))
	return dir
}

func TestLedgerWithoutWorkEarnsNothing(t *testing.T) {
	tier.Long(t, buildsCode)
	r := graded(t, ledgerWithoutWork(t))
	require.Empty(t, r.Problem)
	require.Zero(t, r.Points)
	require.Zero(t, r.UndecidedPoints)
	for _, test := range r.Parts[0].Tests {
		require.Equal(t, "a mined block has its proof of work", test.Check, test.Name)
	}
}

// Without Blocks, the suite can't see that there is no work. Hiding it must not pay.
func TestLedgerWithoutTheWireFormatEarnsNothingForWork(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := ledgerWithoutWork(t, "Blocks()", "hidden()")
	for part, points := range map[string]float64{"chain": 17.5, "work": 0, "theft": 0} {
		r := graded(t, dir, "-part", part)
		require.Empty(t, r.Problem)
		require.Equal(t, points, r.Points, part)
		require.Zero(t, r.UndecidedPoints)
		require.False(t, r.HasFullMarks())
		for _, test := range r.Parts[0].Tests {
			if part != "chain" || test.Name == "TestMine" {
				require.Equal(t, grade.Unwritten, test.Result, test.Name)
				require.Contains(t, test.Reason, "not tested for proof of work or against liars")
			}
		}
	}
}

// The scenario and its watcher both ask for chains. If one node stalls, the others' answers may be
// looked at after later ones, which is no step back.
func TestLedgerWithALockSurvivesStalls(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := ledgerWithoutWork(t, "Blocks()", "hidden()", ") Draft(", ") draft(")
	require.Contains(t, inModule(t, command.Success, dir, "run ./TestStalls -seeds 40"),
		"ok: 40 seeds")
}
