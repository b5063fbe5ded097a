package labgob

import (
	"encoding/json"
	"math/big"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

type (
	halfSent struct {
		Sent   int
		hidden int
		Done   chan int
	}
	base        struct{ ID int }
	onBase      struct{ base }
	stampedNote struct {
		time.Time
		Text string
	}
	onStampedNote struct{ stampedNote }
	countedBig    struct {
		N int
		*big.Int
	}
	// ownNote has a method of its own, which hides that of the time.
	ownNote struct {
		time.Time
		Text string
	}
	// looseSet encodes itself in the order of its map.
	looseSet   struct{ members map[byte]bool }
	onLooseSet struct {
		looseSet
		N int
	}
	chain struct {
		Next   *chain
		hidden int
	}
)

func (n ownNote) GobEncode() ([]byte, error) { return json.Marshal([]any{n.Time, n.Text}) }

func (s looseSet) MarshalBinary() (b []byte, _ error) {
	for member := range s.members {
		b = append(b, member)
	}
	return b, nil
}

func lossOf[T any](v T) error { return NewLossCheck[T]().Check(&v) }

func TestLostFieldIsNamed(t *testing.T) {
	at, lossy := time.Unix(5, 0), halfSent{hidden: 1}
	set := looseSet{map[byte]bool{}}
	for i := range byte(50) {
		set.members[i] = true
	}
	for i, tc := range []struct {
		err   error
		field string
	}{
		{lossOf(lossy), "halfSent.hidden"},
		{lossOf(&lossy), "halfSent.hidden"},
		{lossOf[any](&lossy), "halfSent.hidden"},
		{lossOf([]any{1, nil, [1]halfSent{lossy}}), "halfSent.hidden"},
		{lossOf(map[halfSent]int{lossy: 1}), "halfSent.hidden"},
		{lossOf(map[int]*halfSent{1: &lossy}), "halfSent.hidden"},
		{lossOf(halfSent{Done: make(chan int)}), "halfSent.Done"},
		{lossOf(onBase{base{1}}), "onBase.base"},
		{lossOf(chain{Next: &chain{Next: &chain{hidden: 1}}}), "chain.hidden"},
		{lossOf(stampedNote{at, "a"}), "stampedNote.Text"},
		{lossOf(struct{ Note stampedNote }{stampedNote{Text: "a"}}), "stampedNote.Text"},
		{lossOf(onStampedNote{stampedNote{at, "a"}}), "stampedNote.Text"},
		{lossOf(countedBig{1, big.NewInt(2)}), "countedBig.N"},
		{lossOf(onLooseSet{set, 1}), "onLooseSet.N"},
	} {
		require.ErrorContains(t, tc.err, tc.field, "case %d", i)
	}
	cycle := &chain{}
	cycle.Next = cycle
	require.ErrorIs(t, lossOf(cycle), errDepth)
}

func TestValueThatArrivesWholeLosesNothing(t *testing.T) {
	at := time.Unix(5, 0)
	for i, err := range []error{
		lossOf(halfSent{Sent: 1}), lossOf((*halfSent)(nil)), lossOf[any](nil), lossOf(onBase{}),
		lossOf([]any{at, big.NewInt(1), netip.IPv6Loopback(), []int{}, new(0)}),
		lossOf(stampedNote{Time: at}), lossOf(ownNote{at, "a"}), lossOf(countedBig{}),
	} {
		require.NoError(t, err, "case %d", i)
	}
}

func TestTypeThatCannotLoseAFieldIsNotChecked(t *testing.T) {
	type whole struct {
		_    int
		At   time.Time
		Rows map[string][]*base
		Next *whole
	}
	require.Zero(t, NewLossCheck[whole]())
	check := NewLossCheck[whole]()
	require.Zero(t, testing.AllocsPerRun(10, func() { _ = check.Check(&whole{}) }))
}

func TestWarnsAboutInheritedEncoder(t *testing.T) {
	log := captureLog(t)
	type entry struct {
		time.Time
		Text string
	}
	for _, v := range []any{ownNote{Text: "a"}, entry{}, entry{Text: "a"}, []entry{{Text: "b"}}} {
		_, err := Marshal(v)
		require.NoError(t, err)
	}
	require.Equal(t, 1, strings.Count(log.String(), "\n"), log)
	require.Contains(t, log.String(), "field=labgob.entry.Text")
}
