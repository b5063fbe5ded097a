package srvtest

import (
	"fmt"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/linear"
)

// An op is an operation of a client.
type op struct {
	Kind  string `json:"-"` // get, put or append
	Key   string `json:"key"`
	Value string `json:"value,omitempty"`
}

// ReadOnly reports whether the operation can be ignored if it has no answer.
func (o op) ReadOnly() bool { return o.Kind == "get" }

func (o op) String() string { return o.DescribeCall() }

// DescribeCall returns the operation as reports show it. It shortens the value, which may have
// megabytes.
func (o op) DescribeCall() string {
	switch o.Kind {
	case "put":
		return fmt.Sprintf("Put(%q, %.40q)", o.Key, o.Value)
	case "append":
		return fmt.Sprintf("Append(%q, %.40q)", o.Key, o.Value)
	}
	return fmt.Sprintf("Get(%q)", o.Key)
}

// DescribeResult returns the end of the value that the operation has returned, which has the
// latest appends. It returns "" for a put.
func (o op) DescribeResult(output any) string {
	const longest = 80
	value, _ := output.(string)
	switch {
	case o.Kind == "put":
		return ""
	case len(value) > longest:
		return fmt.Sprintf("…%q", value[len(value)-longest:])
	}
	return fmt.Sprintf("%q", value)
}

// model returns the sequential store that all clients together must see. A get and an append
// return the value that the key had.
func model() porcupine.Model {
	return linear.Registers(func(o op) string { return o.Key },
		func(old string, o op) (next string, returnsOld bool) {
			switch o.Kind {
			case "put":
				return o.Value, false
			case "append":
				return old + o.Value, true
			}
			return old, true
		})
}
