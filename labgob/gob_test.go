package labgob_test

import (
	"bytes"
	"encoding/gob"
	"math/rand/v2"
	"reflect"
	"testing"

	"6.824/labgob"

	"github.com/stretchr/testify/require"
)

// TestByteArrays compares the encoding of each byte with gob's, in arrays of all lengths up to one
// that needs a longer integer.
func TestByteArrays(t *testing.T) {
	var all [300]byte
	for i := range all {
		all[i] = byte(i * 7)
	}
	for n := range all {
		v := reflect.New(reflect.ArrayOf(n, reflect.TypeFor[byte]()))
		reflect.Copy(v.Elem(), reflect.ValueOf(all[:n]))
		var viaGob bytes.Buffer
		require.NoError(t, gob.NewEncoder(&viaGob).EncodeValue(v))
		c, err := labgob.CodecFor(v.Type())
		require.NoError(t, err)
		b := appendTo(t, c, v.Interface())
		require.True(t, bytes.HasSuffix(viaGob.Bytes(), b),
			"%x is not the end of %x", b, viaGob.Bytes())
		got := reflect.New(v.Type().Elem())
		require.NoError(t, c.Decode(b, got.Interface()))
		require.Equal(t, v.Interface(), got.Interface())
		for cut := range b {
			require.Error(t, c.Decode(b[:cut], got.Interface()))
		}
	}

	// Other encoders may use more bytes than necessary.
	c := codecFor[[4]byte](t)
	var got [4]byte
	require.NoError(t, c.Decode([]byte{0, 4, 1, 0xff, 2, 0xfe, 0, 3, 0xff, 200}, &got))
	require.Equal(t, [4]byte{1, 2, 3, 200}, got)
	require.ErrorContains(t, c.Decode([]byte{0, 4, 1, 2, 0xfe, 1, 3, 4}, &got),
		"259 overflows uint8")
}

// TestPointerShapedValues sends values that an interface holds without a pointer to them, or that
// have no memory of their own.
func TestPointerShapedValues(t *testing.T) {
	type one struct{ P *op }
	type padded struct {
		_ struct{}
		P *op
	}
	p := &op{Key: "k"}
	for _, v := range []any{
		one{p}, padded{P: p}, [1]*op{p}, [1]one{{p}},
		struct{ M map[string]int }{map[string]int{"a": 1}},
		map[string]*op{"k": p}, struct{ X [0]*op }{}, [0]op{}, [3]struct{}{}, &one{p},
	} {
		b, err := labgob.Marshal(v)
		require.NoError(t, err, "%T", v)
		typ := reflect.Indirect(reflect.ValueOf(v)).Type()
		got, viaGob := reflect.New(typ), reflect.New(typ)
		require.NoError(t, labgob.Unmarshal(b, got.Interface()), "%T", v)
		require.NoError(t, gob.NewDecoder(bytes.NewReader(b)).Decode(viaGob.Interface()), "%T", v)
		require.Equal(t, reflect.Indirect(reflect.ValueOf(v)).Interface(), got.Elem().Interface())
		require.Equal(t, viaGob.Interface(), got.Interface())
	}
}

// TestInteroperatesWithGob sends random values of random types between the encoders and
// decoders of this package and of encoding/gob. Every combination must give the same
// result.
func TestInteroperatesWithGob(t *testing.T) {
	type encoder interface{ Encode(any) error }
	type decoder interface{ Decode(any) error }
	r := rand.New(rand.NewPCG(1, 2))
	for i := range 1_500 {
		var sent []reflect.Value
		for range 1 + r.IntN(3) {
			sent = append(sent, randomValue(r))
		}
		encode := func(e encoder, b *bytes.Buffer) []byte {
			for _, v := range sent {
				require.NoError(t, e.Encode(v.Interface()), "#%d: encoding %v", i, v.Type().Elem())
			}
			return b.Bytes()
		}
		decode := func(d decoder) (got []any) {
			for _, v := range sent {
				p := reflect.New(v.Type().Elem())
				require.NoError(t, d.Decode(p.Interface()), "#%d: decoding %v", i, v.Type().Elem())
				got = append(got, p.Interface())
			}
			return got
		}
		var a, b bytes.Buffer
		gobStream := encode(gob.NewEncoder(&a), &a)
		labStream := encode(labgob.NewEncoder(&b), &b)
		want := decode(gob.NewDecoder(bytes.NewReader(gobStream)))
		for _, x := range []struct {
			name string
			d    decoder
		}{
			{"labgob to gob", gob.NewDecoder(bytes.NewReader(labStream))},
			{"gob to labgob", labgob.NewDecoder(bytes.NewReader(gobStream))},
			{"labgob to labgob", labgob.NewDecoder(bytes.NewReader(labStream))},
		} {
			require.Equal(t, want, decode(x.d), "#%d: %s", i, x.name)
		}

		// Skip all values but the last.
		last := len(sent) - 1
		for _, stream := range [][]byte{labStream, gobStream} {
			d := labgob.NewDecoder(bytes.NewReader(stream))
			for _, v := range sent[:last] {
				require.NoError(t, d.Decode(nil), "#%d: skipping %v", i, v.Type().Elem())
			}
			p := reflect.New(sent[last].Type().Elem())
			require.NoError(t, d.Decode(p.Interface()), "#%d", i)
			require.Equal(t, want[last], p.Interface(), "#%d", i)
		}

		for j, v := range sent {
			typ := v.Type().Elem()
			c, err := labgob.CodecFor(typ)
			require.NoError(t, err)
			msg, err := c.Append(nil, v.Interface())
			require.NoError(t, err)
			p := reflect.New(typ)
			require.NoError(t, c.Decode(msg, p.Interface()), "#%d: codec for %v", i, typ)
			require.Equal(t, want[j], p.Interface(), "#%d: codec for %v", i, typ)

			named, err := c.AppendNamed(nil, v.Interface())
			require.NoError(t, err)
			byName := reflect.New(typ).Interface()
			require.NoError(t, c.Decode(named, byName), "#%d: named %v", i, typ)
			require.Equal(t, want[j], byName, "#%d: named %v", i, typ)
			second, _ := c.AppendNamed(nil, byName)
			require.Equal(t, named, second, "#%d: named encoding of %v", i, typ)

			// The decoded value has the same encoding and the same fingerprint.
			again, err := c.Append(nil, p.Interface())
			require.NoError(t, err)
			require.Equal(t, msg, again, "#%d: encoding of %v", i, typ)
			require.Equal(t, labgob.Fingerprint(v.Interface()), labgob.Fingerprint(p.Interface()),
				"#%d: fingerprint of %v", i, typ)
		}
	}
}
