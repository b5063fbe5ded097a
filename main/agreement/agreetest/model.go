package agreetest

import (
	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/linear"
	"6.824/main/agreement/service"
)

// model returns what clients must see: a register per key, whose reads and writes both return the
// value that the register had.
func model() porcupine.Model {
	return linear.Registers(func(op service.Op) string { return op.Key },
		func(old string, op service.Op) (next string, returnsOld bool) {
			if op.Read {
				return old, true
			}
			return op.Value, true
		})
}
