package linear

import (
	"fmt"

	"github.com/anishathalye/porcupine"
)

// Registers returns the model of a store with an independent register per key. A register holds a
// V, initially the zero value. Inputs have the type In, and key extracts the key from an input.
//
// step applies an input to a register. It returns the new value, and whether the operation outputs
// the old value, as a get does. The output of such an operation must be a V or [Unknown]. The
// outputs of all other operations are ignored.
func Registers[In any, V comparable](key func(In) string,
	step func(old V, input In) (next V, returnsOld bool)) porcupine.Model {
	return porcupine.Model{
		Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
			return ByKey(history, func(input any) string { return key(input.(In)) })
		},
		Init: func() any { return *new(V) },
		Step: func(state, input, output any) (bool, any) {
			next, returnsOld := step(state.(V), input.(In))
			_, unanswered := output.(Unknown)
			return !returnsOld || unanswered || output == state, next
		},
		DescribeOperation: func(input, output any) string {
			return fmt.Sprintf("%v → %v", input, output)
		},
	}
}
