package store

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft/rsm"
)

// local is a service that is one map.
type local struct{ *Map }

func (l local) Read(_ context.Context, o Op) (Result, error)  { return l.Map.Read(o), nil }
func (l local) Write(_ context.Context, o Op) (Result, error) { return l.Apply(o), nil }

// model is what a store must have, by key.
type model map[string]Pair

func (m model) sorted() (pairs []Pair) {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		pairs = append(pairs, m[key])
	}
	return pairs
}

// matches fails the test unless got has the model's pairs, and knows their size.
func (m model) matches(t *testing.T, got *Map) {
	size := 0
	for key, p := range m {
		size += len(key) + len(p.Value) + overhead
	}
	require.Equal(t, m.sorted(), slices.Collect(got.From("")))
	require.Equal(t, size, got.size)
}

// step makes a random call of c, checks its result, and updates the model.
func (m model) step(t *testing.T, r *rand.Rand, c Client) {
	word := func() string { return []string{"", "a", "ab", "b", "ba"}[r.IntN(5)] }
	ctx, key, value, guess := t.Context(), word(), word(), r.Int64N(4)
	old, exists := m[key]
	var missing, conflict error
	if !exists {
		missing = ErrNotFound
	}
	if guess != old.Version {
		if conflict = ErrVersion; !exists {
			conflict = ErrNotFound
		}
	}
	wrote := func(value string, want error) func(int64, error) {
		return func(version int64, err error) {
			if require.Equal(t, want, err); err == nil {
				m[key] = Pair{key, value, old.Version + 1}
			}
			require.Equal(t, m[key].Version, version)
		}
	}
	deleted := func(want, err error) {
		if require.Equal(t, want, err); err == nil {
			delete(m, key)
		}
	}
	switch r.IntN(7) {
	case 0:
		wrote(value, nil)(c.Put(ctx, key, value))
	case 1:
		wrote(old.Value+value, nil)(c.Append(ctx, key, value))
	case 2:
		wrote(value, conflict)(c.PutIf(ctx, key, value, guess))
	case 3:
		deleted(missing, c.Delete(ctx, key))
	case 4:
		if exists {
			missing = conflict
		}
		deleted(missing, c.DeleteIf(ctx, key, guess))
	case 5:
		value, version, err := c.Get(ctx, key)
		require.Equal(t, []any{old.Value, old.Version, missing}, []any{value, version, err})
	case 6:
		from, limit := word(), r.IntN(4)-1
		var want []Pair
		for _, p := range m.sorted() {
			if strings.HasPrefix(p.Key, key) && p.Key >= from && (limit < 1 || len(want) < limit) {
				want = append(want, p)
			}
		}
		got, err := c.Scan(ctx, key, from, limit)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
}

func TestStoreAgreesWithAModel(t *testing.T) {
	for seed := range uint64(20) {
		r, m, want := rand.New(rand.NewPCG(seed, 1)), &Map{}, model{}
		for range 15 {
			before, copied, encode := maps.Clone(want), m.Copy(), m.Capture()
			for range 10 {
				want.step(t, r, NewClient(local{m}))
				want.matches(t, m)
			}
			before.matches(t, copied)
			if r.IntN(3) == 0 {
				snapshot, err := encode()
				require.NoError(t, err)
				require.NoError(t, m.Restore(snapshot))
				want = before
				want.matches(t, m)
			}
		}
	}
}

func TestDamagedSnapshotChangesNothing(t *testing.T) {
	encode := func(pairs ...Pair) []byte {
		b, err := storedCodec.Append(nil, stored{pairs})
		require.NoError(t, err)
		return b
	}
	a, b := Pair{"a", "1", 1}, Pair{"b", "2", 2}
	damaged := [][]byte{encode(a, a), encode(b, a), encode(a, Pair{Key: "b"}),
		encode(Pair{"a", "", -1})}
	whole := encode(a, b)
	for n := range whole {
		damaged = append(damaged, whole[:n])
	}
	var m Map
	require.NoError(t, m.Load(Pair{"k", "v", 3}))
	for _, snapshot := range damaged {
		require.Error(t, m.Restore(snapshot), "%q", snapshot)
		model{"k": {"k", "v", 3}}.matches(t, &m)
	}
}

func TestAppendRarelyCopiesTheValue(t *testing.T) {
	var v versioned
	require.Zero(t, testing.AllocsPerRun(1000, func() { v = v.append("x") }), "on average")
	put, more := versioned{value: v.value}, strings.Repeat("x", 5000)
	require.LessOrEqual(t, testing.AllocsPerRun(10, func() { v = put.append(more) }), 2.0,
		"a builder, and one buffer")
}

func TestReplyIsFilledUpToMaxValue(t *testing.T) {
	value := strings.Repeat("v", MaxValue-2*(1+overhead))
	for extra, want := range map[string]int{"": 2, "x": 1} {
		var m Map
		require.NoError(t, m.Load(Pair{"a", value, 1}))
		require.NoError(t, m.Load(Pair{"b", extra, 1}))
		require.Equal(t, want, len(m.Read(Op{Kind: Scan}).Pairs))
		require.Equal(t, want, len(m.Read(rangeOp(Query{})).Pairs))
	}
}

// fixed is a service that gives every operation the same outcome.
type fixed struct {
	outcome Err
	err     error
}

func (f fixed) Read(ctx context.Context, o Op) (Result, error) { return f.Write(ctx, o) }

func (f fixed) Write(context.Context, Op) (Result, error) { return Result{Err: f.outcome}, f.err }

func TestClientKeepsTheLimitsItself(t *testing.T) {
	c := NewClient(fixed{outcome: OK})
	text := strings.Repeat("x", MaxValue+1)
	for extra, want := range []error{nil, ErrTooLarge} {
		_, err := c.Put(t.Context(), text[:MaxKey+extra], "")
		require.Equal(t, want, err, "key")
		_, err = c.Put(t.Context(), "", text[:MaxValue+extra])
		require.Equal(t, want, err, "value")
		_, err = c.Scan(t.Context(), "", text[:MaxKey+1+extra], 0)
		require.Equal(t, want, err, "the successor of a key")
	}
}

func TestEveryFailureReachesTheCaller(t *testing.T) {
	broken := errors.New("broken")
	for service, want := range map[fixed]error{
		{outcome: NoKey}: ErrNotFound, {outcome: WrongVersion}: ErrVersion,
		{outcome: TooLarge}: ErrTooLarge, {OK, rsm.ErrTooLarge}: ErrTooLarge, {OK, broken}: broken,
		{outcome: BadOp}: nil,
	} {
		c := NewClient(service)
		_, _, read := c.Get(t.Context(), "k")
		for _, err := range []error{read, c.Delete(t.Context(), "k")} {
			if want == nil {
				require.ErrorContains(t, err, string(BadOp))
				continue
			}
			require.ErrorIs(t, err, want)
			require.Equal(t, want == ErrTooLarge, errors.Is(err, ErrTooLarge), "%v", err)
		}
	}
}

func TestClerkPanicsUnlessItHasATrueResult(t *testing.T) {
	ck := Clerk{NewClient(local{&Map{}})}
	require.Empty(t, ck.Get("k"))
	ck.Put("k", "a")
	ck.Append("k", "b")
	require.Equal(t, "ab", ck.Get("k"))
	require.Empty(t, ck.Get(strings.Repeat("k", MaxKey+1)), "such a key never exists")

	ck = Clerk{NewClient(fixed{outcome: TooLarge})}
	for operation, call := range map[string]func(){
		"Get": func() { ck.Get("k") }, "Put": func() { ck.Put("k", "") },
		"Append": func() { ck.Append("k", "") },
	} {
		require.PanicsWithError(t, "the clerk's "+operation+` of key "k": `+ErrTooLarge.Error(),
			call)
	}
}

// sizes is a writer that notes the size of each write.
type sizes []int

func (s *sizes) Write(b []byte) (int, error) {
	*s = append(*s, len(b))
	return len(b), nil
}

func TestEncodeWritesNeitherSinglePairsNorTheWholeSnapshot(t *testing.T) {
	var m Map
	value := strings.Repeat("v", 32<<10)
	for i := range 64 {
		require.NoError(t, m.Load(Pair{string(rune('0' + i)), value, 1}))
	}
	var writes sizes
	require.NoError(t, m.Encode(&writes))
	require.Less(t, slices.Max(writes), m.size/8)
	require.Less(t, len(writes), 32)
}
