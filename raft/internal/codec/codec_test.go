package codec

import (
	"encoding/binary"
	"math"
	"testing"

	"github.com/stretchr/testify/require"
)

func readAll(r *Reader) []any {
	return []any{r.Int(), string(r.Bytes()), r.Bool(), r.Uint32(), r.Byte(), r.Int()}
}

var (
	values = []any{math.MaxInt, "abc", true, uint32(0x01020304), byte(9), 300}
	zeros  = []any{0, "", false, uint32(0), byte(0), 0}
)

func encoded() []byte {
	b := AppendBool(AppendBytes(AppendInts(nil, math.MaxInt), []byte("abc")), true)
	return AppendInts(append(b, 4, 3, 2, 1, 9), 300)
}

func TestPrefixGivesItsWholeValuesAndThenZeros(t *testing.T) {
	b := encoded()
	for size := range len(b) + 1 {
		r := NewReader(b[:size])
		require.Equal(t, size > 0, r.More())
		got, whole := readAll(r), 0
		for whole < len(got) && got[whole] == values[whole] {
			whole++
		}
		require.Equal(t, zeros[whole:], got[whole:], "%d bytes", size)
		require.Equal(t, size == len(b), whole == len(values))
		require.Equal(t, size < len(b), r.Failed())
		require.False(t, r.More())
	}
}

func TestNothingIsReadAfterANumberThatIsTooLarge(t *testing.T) {
	for _, large := range [][]byte{binary.AppendUvarint(nil, math.MaxInt+1),
		[]byte("\xff\xff\xff\xff\xff\xff\xff\xff\xff\x02")} {
		r := NewReader(append(large, encoded()...))
		require.Zero(t, r.Int())
		require.True(t, r.Failed())
		require.False(t, r.More())
		require.Equal(t, zeros, readAll(r))
	}
}

func TestAppendingToAValueKeepsTheRest(t *testing.T) {
	r := NewReader(AppendBool([]byte{7}, false))
	require.Equal(t, []byte{7, 1}, append(r.Take(1), 1))
	require.False(t, r.Bool())
}
