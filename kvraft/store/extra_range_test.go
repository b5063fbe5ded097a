package store

import (
	"context"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// oneMap is a Service without servers.
type oneMap struct{ Map }

func (m *oneMap) Read(_ context.Context, o Op) (Result, error)  { return m.Map.Read(o), nil }
func (m *oneMap) Write(_ context.Context, o Op) (Result, error) { return m.Apply(o), nil }

func TestRangeAgreesWithAFilter(t *testing.T) {
	for _, puts := range []int{0, 10, 1000} { // with few keys, many ranges have none
		checkRanges(t, puts)
	}
}

func checkRanges(t *testing.T, puts int) {
	random := rand.New(rand.NewPCG(1, 2))
	key := func() (k string) {
		for range random.IntN(5) {
			k += []string{"\x00", "a", "b", "\xfe", "\xff"}[random.IntN(5)]
		}
		return k
	}
	var m oneMap
	for range puts {
		m.Apply(Op{Kind: Put, Key: key(), Value: key()})
	}
	flip := func() bool { return random.IntN(3) == 0 }
	for range 2000 {
		q := Query{key(), key(), random.IntN(9) - 3, flip(), flip(), flip()}
		var want []Pair
		for p := range m.From(q.From) {
			if q.To == "" || p.Key < q.To {
				require.True(t, strings.HasPrefix(p.Key, q.prefix()), "%#v has %q", q, p.Key)
				if q.KeysOnly {
					p.Value = ""
				}
				want = append(want, p)
			}
		}
		pairs, count, err := NewClient(&m).Range(t.Context(), q)
		require.NoError(t, err)
		require.Equal(t, len(want), count, "%#v", q)
		if q.Descending {
			slices.Reverse(want)
		}
		if q.CountOnly {
			want = nil
		} else if q.Limit > 0 {
			want = want[:min(len(want), q.Limit)]
		}
		require.Equal(t, want, pairs, "%#v", q)
	}
}

func TestRangeOfAPrefixHasThatPrefix(t *testing.T) {
	for from, to := range map[string]string{"a": "b", "a/": "a0", "a\xff": "b", "\xff": ""} {
		require.Equal(t, from, Query{From: from, To: to}.prefix())
	}
}

func TestRangeIsBoundedByBytes(t *testing.T) {
	var m oneMap
	for _, key := range []string{"a", "b", "c"} {
		m.Apply(Op{Kind: Put, Key: key, Value: strings.Repeat("x", MaxValue)})
	}
	for keysOnly, want := range map[bool]int{false: 1, true: 3} {
		pairs, count, err := NewClient(&m).Range(t.Context(), Query{KeysOnly: keysOnly})
		require.NoError(t, err)
		require.Equal(t, [2]int{want, 3}, [2]int{len(pairs), count})
	}
}

func TestBoundsWithNothingBetweenThemNeedNoServer(t *testing.T) {
	c := NewClient(fixed{err: io.ErrClosedPipe})
	for to, want := range map[string]error{
		"a": nil, "b": nil, "b\x00": io.ErrClosedPipe, "": io.ErrClosedPipe,
	} {
		_, _, err := c.Range(t.Context(), Query{From: "b", To: to})
		require.ErrorIs(t, err, want, "%q", to)
	}
}

// A sharded store asks fewer groups for a longer prefix.
func TestPrefixOfARangeIsTheLongestThatItsKeysShare(t *testing.T) {
	bounds := []string{""}
	for i := 0; len(bounds[i]) < 3; i++ {
		for _, b := range []string{"\x00", "a", "b", "\xfe", "\xff"} {
			bounds = append(bounds, bounds[i]+b)
		}
	}
	for _, from := range bounds {
		for _, to := range bounds {
			if to != "" && to <= from {
				continue
			}
			// The keys with a prefix of from end before that prefix's successor.
			want := from
			for ; ; want = want[:len(want)-1] {
				next := []byte(want)
				for len(next) > 0 && next[len(next)-1] == 0xff {
					next = next[:len(next)-1]
				}
				if len(next) == 0 {
					break
				}
				if next[len(next)-1]++; to != "" && to <= string(next) {
					break
				}
			}
			if got := (Query{From: from, To: to}).prefix(); got != want {
				t.Fatalf("from %q to %q: prefix %q, want %q", from, to, got, want)
			}
		}
	}
}
