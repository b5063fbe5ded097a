package labgob

import (
	"math/big"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestNoNumberOrTimeIsReadAsAnotherType(t *testing.T) {
	huge := new(big.Int).Lsh(big.NewInt(-3), 200)
	values := []any{
		big.NewInt(0), big.NewInt(100), huge,
		new(big.Rat), big.NewRat(100, 1), big.NewRat(-1, 3), new(big.Rat).SetInt(huge),
		new(big.Float), big.NewFloat(0.1), new(big.Float).SetInt(huge),
		new(big.Float).SetInf(true),
		time.Unix(1e9, 5).UTC(), time.Unix(1e9, 5).In(time.FixedZone("", 61)),
	}
	record := func(v any) (reflect.Value, *Codec) {
		field := reflect.StructField{Name: "Amounts", Type: reflect.ArrayOf(1, reflect.TypeOf(v))}
		typ := reflect.StructOf([]reflect.StructField{field})
		codec, err := CodecFor(typ)
		require.NoError(t, err)
		return reflect.New(typ), codec
	}
	for _, stored := range values {
		before, writer := record(stored)
		before.Elem().Field(0).Index(0).Set(reflect.ValueOf(stored))
		b, err := writer.AppendNamed(nil, before.Interface())
		require.NoError(t, err)
		for _, wanted := range values {
			after, reader := record(wanted)
			err := reader.Decode(b, after.Interface())
			if after.Type() == before.Type() {
				assert.NoError(t, err, "%T %[1]v", stored)
			} else {
				assert.ErrorContains(t, err, "Amounts", "%T %[1]v as %T", stored, wanted)
			}
		}
	}
}
