package linear

import (
	"maps"
	"slices"

	"github.com/anishathalye/porcupine"
)

// ByKey splits history into one partition per key, sorted by key. The function key extracts the key
// from an operation's input. Use ByKey as the Partition of a model whose keys are independent.
func ByKey(history []porcupine.Operation, key func(input any) string) [][]porcupine.Operation {
	byKey := map[string][]porcupine.Operation{}
	for _, op := range history {
		k := key(op.Input)
		byKey[k] = append(byKey[k], op)
	}
	parts := make([][]porcupine.Operation, 0, len(byKey))
	for _, k := range slices.Sorted(maps.Keys(byKey)) {
		parts = append(parts, byKey[k])
	}
	return parts
}
