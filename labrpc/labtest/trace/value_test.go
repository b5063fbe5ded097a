package trace

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestALimitOfZeroItemsGivesValidJSON(t *testing.T) {
	for _, v := range []any{map[string]int{"a": 1}, []int{1}} {
		text := AppendValue(nil, v, 0)
		require.True(t, json.Valid(text), "%s", text)
	}
}
