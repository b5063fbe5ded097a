package labgob_test

import (
	"bytes"
	"encoding/gob"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob"
)

func named[T any](t *testing.T, v T) []byte {
	b, err := codecFor[T](t).AppendNamed(nil, &v)
	require.NoError(t, err)
	return b
}

func read[T any](t *testing.T, b []byte) error { return codecFor[T](t).Decode(b, new(T)) }

// These bytes are on disks.
func TestNamedMessageDescribesOnlyItsFieldsOnce(t *testing.T) {
	type row struct {
		Unused struct{ A [3]int }
		N      int
		M      map[string][]bool
	}
	b := named(t, []row{{N: 1}, {N: 2, M: map[string][]bool{}}})
	require.Equal(t,
		"\x9a\x9c\x00\x02"+"\x02N\x92\x02\x00"+"\x01\x04\x02M\x9b\x96\x9a\x91\x00\x00",
		string(b))
	for i := range b {
		require.Error(t, read[[]row](t, b[:i]))
		for c := range 256 {
			damaged := bytes.Clone(b)
			damaged[i] = byte(c)
			_ = read[[]row](t, damaged) // must not panic
		}
	}
}

// thin zeroes random parts of v, or all that gob can send as zero. Whole arrays and structs are
// often among them.
func thin(r *rand.Rand, v reflect.Value, all bool) {
	all = all || r.IntN(4) == 0
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			thin(r, v.Elem(), all)
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			if field.CanSet() {
				thin(r, field, all)
			}
		}
	case reflect.Array, reflect.Slice:
		for i := range v.Len() {
			thin(r, v.Index(i), all)
		}
		if all && v.Kind() == reflect.Slice {
			v.SetZero()
		}
	default:
		if all {
			v.SetZero()
		}
	}
}

// arrays has arrays in each kind of place, and of each kind of element.
type arrays struct {
	Numbers [3]int
	Hash    [4]byte
	Floats  [2]float32
	Nested  [2][2]string
	Slices  [2][]struct{ A, B int }
	Bytes   [2][]byte
	Boxes   [2]any
	Maps    [2]map[string]int
	Opaque  [2]valMethod
	Targets [2][1]*struct{ A [2]bool }
	Structs [2]struct {
		N int
		A [2]uint16
		P *[2]int
		V valMethod
	}
	Inner struct{ Deep struct{ A [2]int } }
	Rows  []struct{ A [2]int }
	Table map[int]struct{ A [2]int }
	Next  *struct{ A [2]int }
}

// The simulator uses Append, and TCP AppendNamed. Callers of both reuse their variables.
func TestUsedVariableGetsWhatGobGivesIt(t *testing.T) {
	for seed := range uint64(1000) {
		r := rand.New(rand.NewPCG(seed, 1))
		typ := reflect.TypeFor[arrays]()
		if seed%3 > 0 {
			field := reflect.StructField{Name: "F", Type: randomValue(r).Type().Elem()}
			typ = reflect.StructOf([]reflect.StructField{field})
		}
		used := func() any {
			v := reflect.New(typ)
			fill(rand.New(rand.NewPCG(seed, 2)), v.Elem(), 0)
			return v.Interface()
		}
		sent := reflect.New(typ)
		fill(r, sent.Elem(), 0)
		thin(r, sent, false)
		c, err := labgob.CodecFor(typ)
		require.NoError(t, err)
		positional := appendTo(t, c, sent.Interface())
		byName, err := c.AppendNamed(nil, sent.Interface())
		require.NoError(t, err)

		var stream bytes.Buffer
		want := used()
		require.NoError(t, gob.NewEncoder(&stream).EncodeValue(sent), "seed %d", seed)
		require.NoError(t, gob.NewDecoder(&stream).Decode(want), "seed %d", seed)
		for name, b := range map[string][]byte{"positional": positional, "named": byName} {
			got := used()
			require.NoError(t, c.Decode(b, got), "seed %d: %s", seed, name)
			require.Equal(t, want, got, "seed %d: %s", seed, name)
		}
	}
}

func TestNamedArrayKeepsTheSignOfZero(t *testing.T) {
	type point struct{ At [1]float64 }
	var got point
	b := named(t, point{[1]float64{math.Copysign(0, -1)}})
	require.NoError(t, codecFor[point](t).Decode(b, &got))
	require.True(t, math.Signbit(got.At[0]))
}

func TestAddedFieldIsZero(t *testing.T) {
	var got struct {
		N     int
		Added struct{ Targets [2][1]*int }
	}
	c, err := labgob.CodecFor(reflect.TypeOf(got))
	require.NoError(t, err)
	require.NoError(t, c.Decode(named(t, struct{ N int }{1}), &got))
	require.Zero(t, got.Added)
}

func TestNamedMessageIsNotReadAsAnotherKind(t *testing.T) {
	type ints struct{ N []int }
	type uints struct{ N []uint }
	type nest []nest
	require.ErrorContains(t, read[uint](t, named(t, 1)), "another type")
	require.ErrorContains(t, read[uints](t, named(t, ints{[]int{1}})), `field "N"`)
	require.NoError(t, read[nest](t, named(t, nest{{}, {{}}})))

	twice := named(t, struct{ A, B ints }{ints{[]int{1}}, ints{[]int{2}}})
	require.ErrorContains(t, read[struct {
		A ints
		B uints
	}](t, twice), `field "N"`)
}

func TestSkippedFieldStillIntroducesItsNames(t *testing.T) {
	type both struct{ A, B any }
	var got struct{ B any }
	require.NoError(t, codecFor[both](t).Decode(named(t, both{op{Seq: 1}, op{Seq: 2}}), &got))
	require.Equal(t, op{Seq: 2}, got.B)
}

func TestSkippedValueNeedsNoRegisteredType(t *testing.T) {
	type both struct{ A, B any }
	r := rand.New(rand.NewPCG(1, 2))
	var got struct{ B any }
	for range 200 {
		kept := op{Kind: "kept", Seq: 2}
		b := named(t, both{[]any{cat{"gone"}, randomDynamic(r, 1), op{Seq: 1}}, kept})
		b = bytes.Replace(b, []byte("labgob_test.cat"), []byte("labgob_test.old"), 1)
		require.ErrorIs(t, read[both](t, b), labgob.ErrNotRegistered)
		require.NoError(t, codecFor[both](t).Decode(b, &got))
		require.Equal(t, kept, got.B)
	}

	type nest []nest
	type odd struct {
		A struct {
			M map[string][2]valMethod
			N nest
		}
		B any
	}
	var v odd
	v.A.M, v.A.N = map[string][2]valMethod{"k": {}}, nest{{}}
	b, c := named(t, v), codecFor[odd](t)
	require.NoError(t, c.Decode(b, &got))
	for i := range b {
		require.Error(t, c.Decode(b[:i], &got))
		for x := range 256 {
			damaged := bytes.Clone(b)
			damaged[i] = byte(x)
			_ = c.Decode(damaged, &got) // must not panic
		}
	}
}

func TestNextProcessReadsTypesThatOnlyGobKnows(t *testing.T) {
	type (
		plain   struct{ X int }
		pointer struct{ X any }
		renamed struct{ X int }
		number  int
		table   map[string][2]plain
		opaque  struct{ time.Time }
	)
	values := []any{plain{1}, &pointer{plain{2}}, number(3), table{"a": {{4}}}, []plain{{5}},
		opaque{time.Unix(6, 0).UTC()}}
	for _, v := range values {
		gob.Register(v)
	}
	gob.RegisterName("only gob's name", renamed{})
	values = append(values, renamed{7})
	stream := func(b []byte, v any) error { return gob.NewDecoder(bytes.NewReader(b)).Decode(v) }
	codec := codecFor[[]any](t)
	decoders := map[string]func([]byte, any) error{
		"gob": stream, "stream": labgob.Unmarshal, "codec": codec.Decode, "named": codec.Decode}
	if decode := decoders[os.Getenv("LABGOB_DECODER")]; decode != nil {
		var in bytes.Buffer
		_, _ = in.ReadFrom(os.Stdin)
		var got []any
		require.NoError(t, decode(in.Bytes(), &got))
		require.Equal(t, values, got)
		return
	}
	b, err := labgob.Marshal(values)
	require.NoError(t, err)
	for name, data := range map[string][]byte{
		"gob": b, "stream": b, "codec": appendTo(t, codec, values), "named": named(t, values),
	} {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env, cmd.Stdin = append(os.Environ(), "LABGOB_DECODER="+name), bytes.NewReader(data)
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s: %s", name, out)
	}

	old := bytes.Replace(appendTo(t, codec, values), []byte("\x0fonly gob's name"),
		[]byte("\x196.824/labgob_test.renamed"), 1)
	require.NoError(t, read[[]any](t, old), "as release 3be58358 wrote it")
	require.ErrorIs(t, read[any](t, []byte("\x00\x01?\x01\x00")), labgob.ErrNotRegistered)
}
