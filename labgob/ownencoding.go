package labgob

import (
	"bytes"
	"fmt"
	"reflect"
)

// checkOwnEncoding returns an error if b is not from the type t, which encodes itself.
//
// A named message does not say which type has written such bytes, so that the type may be renamed,
// or replaced by one that reads them, too. It is up to its decoder to refuse other bytes. Those of
// math/big don't: an Int takes the Rat 100 for 91137. But each of their values has one encoding,
// so bytes are foreign if they differ from the encoding of what was read.
func (t *typeInfo) checkOwnEncoding(b []byte) error {
	if t.typ.PkgPath() != "math/big" || len(b) == 0 { // a nil pointer has no bytes
		return nil
	}
	number := reflect.New(t.typ).UnsafePointer()
	if err := t.unmarshal(b, number); err != nil {
		return err
	}
	again, err := t.marshal(number)
	same := bytes.Equal(again, b)
	if t.typ.Name() == "Float" {
		// A Float is stored in whole machine words, so a 64-bit writer may have used four bytes
		// more than a 32-bit reader does. Compare only the lengths.
		const padding = 4
		same = len(b) <= len(again)+padding
	}
	if err == nil && !same {
		err = fmt.Errorf("labgob: the data has another type than %v", t.typ)
	}
	return err
}
