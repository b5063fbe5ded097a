package sim

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/internal/jsonl"
)

// Operation is one thing that a client asked of a machine. The suite defines what Op and Arg mean.
type Operation struct {
	At   time.Duration   // since the world began
	Op   string          // the request
	Node string          // the machine or the client, "" if it does not matter
	Arg  json.RawMessage // the argument, nil if there is none
}

// operationJSON is an Operation as written.
type operationJSON struct {
	At   string          `json:"at"`
	Op   string          `json:"op"`
	Node string          `json:"node,omitempty"`
	Arg  json.RawMessage `json:"arg,omitempty"`
}

// MarshalJSON writes o as one object, its time as Go formats durations.
func (o Operation) MarshalJSON() ([]byte, error) {
	return jsonl.Marshal(operationJSON{o.At.String(), o.Op, o.Node, o.Arg})
}

// UnmarshalJSON reads what MarshalJSON writes. Unknown and missing fields are errors.
func (o *Operation) UnmarshalJSON(b []byte) error {
	var j operationJSON
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(&j); err != nil {
		return err
	}
	at, err := time.ParseDuration(j.At)
	if err != nil || at < 0 {
		return fmt.Errorf(`"at" must be a time such as "1.5s", not %q`, j.At)
	}
	if j.Op == "" {
		return fmt.Errorf(`an operation needs "op"`)
	}
	*o = Operation{at, j.Op, j.Node, j.Arg}
	return nil
}

// String returns o as one readable line, without its time.
func (o Operation) String() string {
	text := o.Op
	if len(o.Arg) > 0 {
		arg := string(o.Arg)
		if len(arg) > 60 {
			arg = fmt.Sprintf("%.57s… (%d bytes)", arg, len(o.Arg))
		}
		text += " " + arg
	}
	return text
}

// InOrder sorts operations by time, and those of one instant by content: the scheduler decides
// which of them was noted first.
func InOrder(ops []Operation) []Operation {
	return slices.SortedStableFunc(slices.Values(ops), func(a, b Operation) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Node, b.Node),
			cmp.Compare(a.Op, b.Op), bytes.Compare(a.Arg, b.Arg))
	})
}
