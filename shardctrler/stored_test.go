package shardctrler

import (
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/format"
	"6.824/raft/rsm"
)

func TestStoredLayout(t *testing.T) {
	fields := slices.Collect(reflect.TypeFor[op]().Fields())
	opV1 := reflect.New(reflect.StructOf(fields[:len(fields)-1])).Interface()
	require.NoError(t, format.CheckLayout(1, opV1, result{}, []Config{}))
	require.NoError(t, format.CheckLayout(rsm.VersionOf(newMachine()), op{}, result{}, stored{}))
}
