package store

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

// Small pairs must not take a reply far beyond MaxValue: their overhead counts, too.
func TestScanIsBounded(t *testing.T) {
	m := &Map{}
	const pairs = MaxValue / overhead
	for i := range pairs {
		require.NoError(t, m.Load(Pair{Key: fmt.Sprintf("%06x", i), Version: 1}))
	}
	total := 0
	for from := ""; ; {
		r := m.Read(Op{Kind: Scan, From: from})
		require.LessOrEqual(t, r.Size(), MaxValue+overhead)
		if total += len(r.Pairs); total == pairs {
			break
		}
		require.NotEmpty(t, r.Pairs)
		from = r.Pairs[len(r.Pairs)-1].Key + "\x00"
	}
}

// A pair larger than the bound is returned alone, so that a scan always makes progress.
func TestScanReturnsALargePair(t *testing.T) {
	m := &Map{}
	large := Pair{Key: "a", Value: string(make([]byte, MaxValue)), Version: 1}
	require.NoError(t, m.Load(large))
	require.NoError(t, m.Load(Pair{Key: "b", Version: 1}))
	require.Equal(t, []Pair{large}, m.Read(Op{Kind: Scan}).Pairs)
}

// A value grows in place. What was read earlier, and copies of the map, must not see that.
func TestAppendChangesNoEarlierValue(t *testing.T) {
	m := &Map{}
	read := func(m *Map) string { return m.Read(Op{Kind: Get, Key: "k"}).Value }
	add := func(m *Map, more string) { m.Apply(Op{Kind: Append, Key: "k", Value: more}) }
	want, values, wants := "", []string{}, []string{}
	for i := range 100 {
		add(m, fmt.Sprint(i))
		want += fmt.Sprint(i)
		values, wants = append(values, read(m)), append(wants, want)
	}
	other := m.Copy()
	add(m, "one")
	add(other, "two")
	add(m, "one")
	require.Equal(t, want+"oneone", read(m))
	require.Equal(t, want+"two", read(other))
	require.Equal(t, wants, values)

	whole := Result{Err: OK, Value: string(make([]byte, MaxValue)), Version: 1}
	m.Apply(Op{Kind: Put, Key: "full", Value: whole.Value})
	require.Equal(t, Result{Err: TooLarge}, m.Apply(Op{Kind: Append, Key: "full", Value: "x"}))
	require.Equal(t, whole, m.Read(Op{Kind: Get, Key: "full"}))
}

// The server keeps the limits itself, since a request need not come from a [Client].
func TestWriteBeyondALimitChangesNothing(t *testing.T) {
	key, value := string(make([]byte, MaxKey)), string(make([]byte, MaxValue))
	for _, kind := range []Kind{Put, PutIf, Append} {
		var m Map
		for _, o := range []Op{{Key: key + "x"}, {Key: "k", Value: value + "x"}} {
			o.Kind = kind
			require.Equal(t, Result{Err: TooLarge}, m.Apply(o), kind)
			require.Empty(t, m.Read(Op{Kind: Scan}).Pairs, kind)
		}
		require.Equal(t, Result{Err: OK, Version: 1},
			m.Apply(Op{Kind: kind, Key: key, Value: value}), kind)
		require.Equal(t, Result{Err: TooLarge}, m.Apply(Op{Kind: Append, Key: key, Value: "x"}))
		require.EqualValues(t, 1, m.Read(Op{Kind: Get, Key: key}).Version)
	}
}

func TestReadsAndWritesAreNotMistakenForEachOther(t *testing.T) {
	var m Map
	for _, kind := range []Kind{Put, PutIf, Append, Delete, 99} {
		require.Equal(t, Result{Err: BadOp}, m.Read(Op{Kind: kind}), kind)
	}
	for _, kind := range []Kind{Get, Scan, Range, 99} {
		require.Equal(t, Result{Err: BadOp}, m.Apply(Op{Kind: kind}), kind)
	}
	require.Empty(t, m.Read(Op{Kind: Scan}).Pairs)
}
