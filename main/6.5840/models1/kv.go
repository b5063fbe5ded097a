// Package models has the model of the key/value store for porcupine.
package models

import (
	"fmt"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/linear"
)

// The operations of a [KvInput].
const (
	get uint8 = iota
	put
)

// A KvInput is an operation of a client.
type KvInput struct {
	Op      uint8 // 0 is Get, 1 is Put
	Key     string
	Value   string
	Version uint64
}

// A KvOutput is its result.
type KvOutput struct {
	Value   string
	Version uint64
	Err     string
}

// A KvState is the value of one key. The zero KvState is that of a key which does not exist.
type KvState struct {
	Value   string
	Version uint64
}

// KvModel says which results are right. A clerk's Put returns ErrMaybe if it had to ask again, and
// the key then had another version: that of this Put or of another one.
var KvModel = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		return linear.ByKey(history, func(input any) string { return input.(KvInput).Key })
	},
	Init: func() any { return KvState{} },
	Step: func(state, input, output any) (bool, any) {
		s, in, out := state.(KvState), input.(KvInput), output.(KvOutput)
		if in.Op == get {
			return out.Value == s.Value && out.Version == s.Version, s
		}
		if in.Version == s.Version {
			return out.Err == "OK" || out.Err == "ErrMaybe", KvState{in.Value, s.Version + 1}
		}
		return out.Err == "ErrVersion" || out.Err == "ErrMaybe" ||
			out.Err == "ErrNoKey" && s.Version == 0, s
	},
	DescribeOperation: func(input, output any) string {
		in, out := input.(KvInput), output.(KvOutput)
		if in.Op == get {
			return fmt.Sprintf("get(%q) -> (%q, %d, %s)", in.Key, out.Value, out.Version, out.Err)
		}
		return fmt.Sprintf("put(%q, %q, %d) -> %s", in.Key, in.Value, in.Version, out.Err)
	},
}
