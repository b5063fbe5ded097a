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

// An Operation is a client's request, in a form that can be saved and replayed. The suite defines
// what Op and Arg mean.
type Operation struct {
	At   time.Duration   // the time of the request, from the start of the run
	Op   string          // the name of the operation, such as "put"
	Node string          // the requesting client or the target machine; "" if irrelevant
	Arg  json.RawMessage // the argument, nil if there is none
}

// operationJSON is the JSON form of an [Operation].
type operationJSON struct {
	At   string          `json:"at"`
	Op   string          `json:"op"`
	Node string          `json:"node,omitempty"`
	Arg  json.RawMessage `json:"arg,omitempty"`
}

// MarshalJSON encodes o as in {"at":"1.5s","op":"put","node":"client/0","arg":7}.
func (o Operation) MarshalJSON() ([]byte, error) {
	return jsonl.Marshal(operationJSON{At: o.At.String(), Op: o.Op, Node: o.Node, Arg: o.Arg})
}

// UnmarshalJSON decodes the format of [Operation.MarshalJSON]. It rejects unknown fields, and
// requires "at" and "op".
func (o *Operation) UnmarshalJSON(b []byte) error {
	var encoded operationJSON
	decoder := json.NewDecoder(bytes.NewReader(b))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&encoded); err != nil {
		return err
	}
	at, err := time.ParseDuration(encoded.At)
	if err != nil || at < 0 {
		return fmt.Errorf(`"at" must be a time such as "1.5s", not %q`, encoded.At)
	}
	if encoded.Op == "" {
		return fmt.Errorf(`an operation needs "op"`)
	}
	*o = Operation{At: at, Op: encoded.Op, Node: encoded.Node, Arg: encoded.Arg}
	return nil
}

// String returns the operation's name and argument, as in "put 7". A long argument is truncated.
func (o Operation) String() string {
	text := o.Op
	if len(o.Arg) > 0 {
		arg := string(o.Arg)
		const maxArgBytes = 60
		if len(arg) > maxArgBytes {
			arg = fmt.Sprintf("%.57s… (%d bytes)", arg, len(o.Arg))
		}
		text += " " + arg
	}
	return text
}

// InOrder returns a copy of ops sorted by time. Ties are broken by content, because the order in
// which simultaneous operations were logged depends on the Go scheduler.
func InOrder(ops []Operation) []Operation {
	return slices.SortedStableFunc(slices.Values(ops), func(a, b Operation) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Node, b.Node),
			cmp.Compare(a.Op, b.Op), bytes.Compare(a.Arg, b.Arg))
	})
}
