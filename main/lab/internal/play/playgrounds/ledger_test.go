package playgrounds_test

import (
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/play"
)

// bench is what the page gets of the ledger's workbench.
type bench struct {
	Blocks []struct {
		Height, Nonce int
		Hash, Rule    string
		Fits, Linked  bool
		Payments      []benchPayment
	}
	Yours benchTip
	Nodes []benchTip
	Last  int
	Tree  []struct {
		Height   int
		Private  bool
		Payments []struct{ Shop string }
	}
}

type benchPayment struct {
	From, Shop string
	Amount     int
}

type benchTip struct {
	Height    int
	Hash, Ban string
	Declines  bool
}

func (u *user) bench() (b bench) {
	u.t.Helper()
	text, err := json.Marshal(u.DrawingData)
	require.NoError(u.t, err)
	require.NoError(u.t, json.Unmarshal(text, &b))
	return b
}

func TestLedgerByHand(t *testing.T) {
	u := visit(t, "ledger", "free")
	u.do("isolate", "pow/you", nil, 0) // so that its computer publishes nothing in between
	u.do("pay", "", nil, time.Second)
	u.do("pay", "", args{"shop": "bob"}, 0)
	require.Equal(t, "1|bookshop|refused: txn-mempool-conflict|no goods yet",
		u.table("Your payments")[1])

	u.do("edit", "", args{"height": 12, "note": "<b>my note</b>"}, 0)
	b := u.bench()
	require.Equal(t, "high-hash", b.Blocks[11].Rule)
	require.False(t, b.Blocks[12].Linked)
	require.Equal(t, "prev-blk-not-found", b.Blocks[13].Rule)
	require.Equal(t, 11, b.Yours.Height)
	require.Contains(t, u.refused("search", "", args{"height": 13}), "Repair block 12")
	require.Contains(t, u.refused("mine", "", nil), "Repair block 12")
	require.Contains(t, u.refused("edit", "", args{"height": 15, "note": ""}), "no block 15")

	// By hand, the same nonce is found as by the search.
	tries := 0
	for ; tries == 0 || !u.bench().Blocks[11].Fits; tries++ {
		u.do("try", "", args{"height": 12, "nonce": tries}, 0)
	}
	byHand := u.bench().Yours
	u.do("search", "", args{"height": 12}, 0)
	require.Equal(t, byHand, u.bench().Yours)
	require.Equal(t, tries, u.bench().Last)

	u.do("search", "", args{"height": 13}, 0)
	u.do("truncate", "", args{"height": 13}, 0)
	u.do("add", "", nil, 0)
	u.do("search", "", args{"height": 14}, 0)
	u.do("mine", "", args{"blocks": 5}, 0)
	u.do("rejoin", "pow/you", nil, 0)
	u.do("publish", "", nil, 2*time.Second)
	b = u.bench()
	for _, node := range b.Nodes {
		require.Equal(t, b.Yours, node, "with more work, the edited chain wins")
	}
	u.do("identities", "", nil, 0)
	u.do("crash", "pow/you", nil, time.Second)
	require.Contains(t, u.refused("publish", "", nil), "is down")
	u.do("restart", "pow/you", nil, 0)
	u.do("crash", "pow/1", nil, time.Second)
	u.do("restart", "pow/1", nil, time.Minute)
	u.do("copy", "", nil, 0)
	require.Greater(t, u.bench().Yours.Height, b.Yours.Height)
	u.replays()
}

func TestPreviewIsAnEditThatChangesNothing(t *testing.T) {
	u := visit(t, "ledger", "free")
	u.do("pay", "", nil, time.Minute)
	u.do("copy", "", nil, 0)
	note := args{"height": 12, "note": "假账"}
	before, digest := u.bench(), u.Export().Digest
	rows := u.Must(play.Command{Cmd: "query",
		Action: play.Action{Op: "preview", Args: note}}).Panels[0].Rows
	u.wait(0)
	require.Equal(t, before, u.bench())
	require.Equal(t, digest, u.Export().Digest)

	u.do("edit", "", note, 0)
	var edited [][]play.Cell
	for _, b := range u.bench().Blocks {
		edited = append(edited, play.LiteralCells(b.Hash, b.Fits, b.Linked, b.Rule))
	}
	require.Equal(t, edited, rows)
}

// The first guided scene's sentences must hold for every amount that the reader can type.
func TestEveryForgedAmountNeedsMining(t *testing.T) {
	u := visit(t, "ledger", "zeros")
	honest := u.bench().Blocks[11]
	require.Equal(t, []benchPayment{{"pow/you", "alice", 40}}, honest.Payments)
	require.Contains(t, u.refused("amend", "", args{"height": 13}), "no payment")
	check := func(valid int) {
		t.Helper()
		b := u.bench()
		require.Equal(t, valid, b.Yours.Height)
		for _, block := range b.Blocks {
			require.Equal(t, strings.HasPrefix(block.Hash, "00"), block.Fits, block.Hash)
		}
	}
	for amount := 1; amount <= 50; amount++ {
		u.do("copy", "", nil, 0)
		u.do("amend", "", args{"height": 12, "amount": amount}, 0)
		require.Equal(t, amount, u.bench().Blocks[11].Payments[0].Amount)
		if amount == 40 {
			require.Equal(t, honest, u.bench().Blocks[11])
			continue
		}
		check(11)
		u.do("try", "", args{"height": 12, "nonce": honest.Nonce + 1}, 0)
		for height := 12; height <= 14; height++ {
			check(height - 1)
			u.do("search", "", args{"height": height}, 0)
		}
		check(14)
	}
}

// The first guided scene ends with this, and no cue can say that nothing happens.
func TestNodesIgnoreAForgeryWithLessWork(t *testing.T) {
	u := visit(t, "ledger", "zeros")
	u.do("amend", "", args{"height": 12, "amount": 10}, 0)
	for height := 12; height <= 14; height++ {
		u.do("search", "", args{"height": height}, 0)
	}
	u.wait(10 * time.Second)
	u.do("isolate", "pow/3", nil, 0)
	u.do("publish", "", nil, 0)
	decliners := func() (all []int) {
		for i, node := range u.bench().Nodes {
			if node.Declines {
				all = append(all, i)
			}
		}
		return all
	}
	require.Empty(t, decliners(), "nobody has heard of it yet")
	u.wait(time.Second)
	require.Equal(t, []int{0, 1, 2}, decliners())
	u.do("rejoin", "pow/3", nil, 0)
	u.do("publish", "", nil, 3*time.Second)
	require.Equal(t, []int{0, 1, 2, 3}, decliners())
	var private []int
	for _, b := range u.bench().Tree {
		if b.Private {
			private = append(private, b.Height)
		}
	}
	require.Equal(t, []int{12, 13, 14}, private)
	for _, node := range u.bench().Nodes {
		require.Equal(t, 16, node.Height)
		require.Empty(t, node.Ban)
	}
	u.do("copy", "", nil, 0)
	u.do("truncate", "", args{"height": 13}, 0)
	require.Empty(t, decliners(), "a part of their own chain has less work, too")
}

func TestTreeReachesBackToAnOldFork(t *testing.T) {
	u := visit(t, "ledger", "free")
	u.do("partition", "", args{"side": []string{"pow/0", "pow/1"}}, 0)
	u.do("pay", "", nil, 0)
	u.do("pay", "", args{"shop": "bob"}, 10*time.Minute)
	var paid []string
	for _, b := range u.bench().Tree {
		for _, p := range b.Payments {
			paid = append(paid, p.Shop)
		}
	}
	require.ElementsMatch(t, []string{"alice", "bob"}, paid)
	u.do("heal", "", nil, 3*time.Minute)
	require.Greater(t, u.bench().Tree[0].Height, 30, "once all agree, the page needs only the end")
}

func TestNodesBanABlockWithoutWork(t *testing.T) {
	u := visit(t, "ledger", "free")
	u.do("add", "", nil, 0)
	require.Equal(t, "high-hash", u.bench().Blocks[14].Rule)
	u.do("publish", "", nil, 0)
	banned := func() bool { return strings.Contains(fmt.Sprint(u.bench().Nodes), "high-hash") }
	for i := 0; i < 60 && !banned(); i++ {
		u.wait(time.Second)
	}
	require.True(t, banned())
}

func TestIdentitiesGainNothing(t *testing.T) {
	u := visit(t, "ledger", "free")
	u.wait(25 * time.Minute)
	u.do("identities", "", nil, 25*time.Minute)
	rows := u.table("Fake identities")
	require.Len(t, rows, 2)
	require.True(t, strings.HasPrefix(rows[1], "1000|99.6 %|"), rows[1])
	for _, row := range rows {
		var won, all float64
		_, err := fmt.Sscanf(strings.Split(row, "|")[3], "%g / %g", &won, &all)
		require.NoError(t, err)
		require.Greater(t, all, 100.0)
		require.InDelta(t, 0.2, won/all, 3*math.Sqrt(0.2*0.8/all), row)
	}
}

func TestLedgerPictures(t *testing.T) {
	u := visit(t, "ledger", "free")
	query := func(op string) []string {
		p := u.Must(play.Command{Cmd: "query", Action: play.Action{Op: op}}).Panels[0]
		for _, text := range []*play.Text{p.Chart.XLabel, p.Chart.YLabel, p.Chart.Series[0].Name} {
			u.read(text)
		}
		return u.rows(p)
	}
	eras := query("halving")
	require.Equal(t, "840000|3.125|20343750", eras[4])
	require.Equal(t, "6720000|0.00000001|20999999.9769", eras[len(eras)-1])
	require.Equal(t, []string{"2|×8.00|×1.00|1.3", "3|×8.00|×4.00|5.0", "4|×8.00|×8.00|10.0"},
		query("retargeting")[2:5])
}
