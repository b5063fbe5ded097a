package labgob

import (
	"bytes"
	"log/slog"
	"reflect"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// The first three tests check errorCount as the course's tests do.

type plainPart struct {
	Number0, Number1 int
	Text0, Text1     string
}

type plain struct {
	Slice []plainPart
	Map   map[int]*plainPart
	Any   any
}

type inAny struct{ Number999 int }

// captureLog resets the record of earlier warnings and returns a buffer that receives the
// log.
func captureLog(t *testing.T) *bytes.Buffer {
	warnedNonZero, warnings = map[string]bool{}, nil
	typeRefs.Range(func(_, s any) bool {
		s.(*typeRef).checked.Store(false)
		s.(*typeRef).warned.Store(false)
		s.(*typeRef).codec.Store(nil)
		return true
	})
	var b bytes.Buffer
	old := slog.Default()
	slog.SetDefault(slog.New(slog.NewTextHandler(&b, nil)))
	t.Cleanup(func() { slog.SetDefault(old) })
	return &b
}

func TestNoWarning(t *testing.T) {
	log := captureLog(t)
	errorCount = 0
	Register(inAny{})
	var w bytes.Buffer
	e := NewEncoder(&w)
	part := plainPart{Number1: 1, Text1: "6.824"}
	all := plain{[]plainPart{{}, part}, map[int]*plainPart{99: {1, 2, "x", "y"}}, inAny{999}}
	for _, v := range []any{0, 1, part, all} {
		require.NoError(t, e.Encode(v))
	}
	d := NewDecoder(bytes.NewReader(w.Bytes()))
	var x0, x1 int
	var gotPart plainPart
	var got plain
	for _, v := range []any{&x0, &x1, &gotPart, &got} {
		require.NoError(t, d.Decode(v))
	}
	require.Equal(t, 0, x0)
	require.Equal(t, 1, x1)
	require.Equal(t, part, gotPart)
	require.Equal(t, all, got)
	require.Equal(t, 0, errorCount)
	require.Empty(t, log.String())
}

type lowerCase struct {
	Yes int
	no  int
}

func TestWarnsAboutLowerCase(t *testing.T) {
	log := captureLog(t)
	errorCount = 0
	var w bytes.Buffer
	for range 3 {
		require.NoError(t, NewEncoder(&w).Encode([]map[*lowerCase]int{}))
		var got []map[lowerCase]int
		require.NoError(t, NewDecoder(&w).Decode(&got))
		_, err := Marshal(lowerCase{Yes: 1, no: 2})
		require.NoError(t, err)
	}
	require.Equal(t, 1, errorCount)
	require.Equal(t, 1, strings.Count(log.String(), "lower-case"), log)
	require.Contains(t, log.String(), "field=no type=labgob.lowerCase")
	require.Len(t, Warnings(), 1)
	require.Contains(t, Warnings()[0], "labgob.lowerCase.no: lower-case field is not sent")
}

func TestWarnsAboutNonDefault(t *testing.T) {
	type reply struct{ X int }
	log := captureLog(t)
	errorCount = 0
	var w bytes.Buffer
	require.NoError(t, NewEncoder(&w).Encode(reply{}))
	got := reply{99}
	require.NoError(t, NewDecoder(&w).Decode(&got))
	require.Equal(t, reply{99}, got, "a zero field is not sent")
	require.Equal(t, 1, errorCount)
	require.Contains(t, log.String(), "variable=labgob.reply.X")

	// A repetition is counted but not logged.
	log.Reset()
	CheckDefault(&got)
	require.Equal(t, 2, errorCount)
	require.Empty(t, log.String())
}

func TestCheckDefault(t *testing.T) {
	captureLog(t)
	type part struct {
		A string
		b int //lint:ignore U1000 only its name matters
	}
	type all struct {
		P  *part
		S  []part
		M  map[string]int
		F  float64
		I  any
		C  complex64
		In struct{ B bool }
		Up *all
	}
	cyclic := &all{}
	cyclic.Up = cyclic
	for _, x := range []struct {
		v       any
		nonZero bool
	}{
		{nil, false}, {3, false}, {(*all)(nil), false}, {new(int), false}, {&all{}, false},
		{&all{P: &part{}}, false}, {&all{S: []part{{A: "x"}}}, false},
		{&all{M: map[string]int{"x": 1}}, false}, {&all{I: 3}, false}, {cyclic, false},
		{&all{P: &part{A: "x"}}, true}, {&all{F: 0.5}, true}, {&all{C: 1i}, true},
		{&all{In: struct{ B bool }{true}}, true}, {&all{Up: &all{F: 1}}, true},
		{new(new(7)), true},
	} {
		errorCount = 0
		CheckDefault(x.v)
		require.Equal(t, x.nonZero, errorCount == 1, "%+v", x.v)
	}
}

// TestEveryFunctionWarns passes a new type to each function that must check for lower-case
// fields.
func TestEveryFunctionWarns(t *testing.T) {
	type (
		a struct{ X, x int } //lint:ignore U1000 only its name matters
		b struct{ X, x int } //lint:ignore U1000 .
		c struct{ X, x int } //lint:ignore U1000 .
		d struct{ X, x int } //lint:ignore U1000 .
		e struct{ X, x int } //lint:ignore U1000 .
		f struct{ X, x int } //lint:ignore U1000 .
		g struct {
			X    []*a
			_    int
			Self *g
			h    map[string]int //lint:ignore U1000 .
		}
	)
	log := captureLog(t)
	for _, f := range []func(){
		func() { Register(a{}) },
		func() { RegisterName("b", []b{}) },
		func() { _ = NewEncoder(new(bytes.Buffer)).Encode(map[string][]*c{}) },
		func() { _ = NewDecoder(new(bytes.Buffer)).Decode(new([2]d)) },
		func() { _, _ = CodecFor(reflect.TypeFor[e]()) },
		func() {
			codec, _ := CodecFor(reflect.TypeFor[struct{ X int }]())
			_ = codec.Decode(nil, new(f))
		},
		func() { _ = NewEncoder(new(bytes.Buffer)).EncodeValue(reflect.ValueOf(g{})) },
	} {
		errorCount = 0
		f()
		f()
		require.Equal(t, 1, errorCount, log)
		log.Reset()
	}
}

func TestErrorCountIsRaceFree(t *testing.T) {
	captureLog(t)
	errorCount = 0
	nonZero := 5
	var wg sync.WaitGroup
	for range 50 {
		wg.Go(func() { CheckDefault(&nonZero) })
	}
	wg.Wait()
	require.Equal(t, 50, errorCount)
}
