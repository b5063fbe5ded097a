package consensus

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"
)

type packedMessage interface {
	AppendPacked([]byte) []byte
	Unpack([]byte) error
}

var packedTypes = []reflect.Type{
	reflect.TypeFor[AppendEntriesArgs](), reflect.TypeFor[AppendEntriesReply](),
}

func newPacked(t reflect.Type) packedMessage { return reflect.New(t).Interface().(packedMessage) }

// setEachField calls f for each field of a struct, while only that field is not zero.
func setEachField(v reflect.Value, f func(name string)) {
	values := map[reflect.Kind]any{
		reflect.Int: -7, reflect.Bool: true, reflect.String: "text", reflect.Slice: []byte("bytes"),
	}
	for field, value := range v.Fields() {
		if value.Kind() == reflect.Struct {
			setEachField(value, f)
			continue
		}
		value.Set(reflect.ValueOf(values[value.Kind()]))
		f(field.Name)
		value.SetZero()
	}
}

// A field that is added to a message, but not to its encoding, fails this test.
func TestPackedMessageKeepsEachField(t *testing.T) {
	for _, typ := range packedTypes {
		sent, got := newPacked(typ), newPacked(typ)
		setEachField(reflect.ValueOf(sent).Elem(), func(name string) {
			b := sent.AppendPacked(nil)
			require.NoError(t, got.Unpack(b))
			clear(b)
			require.Equal(t, sent, got, name)
		})
	}
}

func TestTruncatedOrLaterPackedMessageIsRefused(t *testing.T) {
	for _, typ := range packedTypes {
		b := newPacked(typ).AppendPacked(nil)
		for size := range b {
			require.ErrorIs(t, newPacked(typ).Unpack(b[:size]), errPacked)
		}
		b[0]++
		require.ErrorIs(t, newPacked(typ).Unpack(b), errPacked)
	}
	longer := append(new(AppendEntriesReply).AppendPacked(nil), 0)
	require.ErrorIs(t, new(AppendEntriesReply).Unpack(longer), errPacked)
}

func FuzzUnpack(f *testing.F) {
	f.Add((&AppendEntriesArgs{Term: 300, Header: "h",
		Entries: EntriesOf(Entry{})}).AppendPacked(nil))
	f.Add((&AppendEntriesReply{Term: -1, Full: true, Header: "h"}).AppendPacked(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, typ := range packedTypes {
			got, again := newPacked(typ), newPacked(typ)
			if got.Unpack(b) == nil {
				require.NoError(t, again.Unpack(got.AppendPacked(nil)))
				require.Equal(t, got, again)
			}
		}
	})
}
