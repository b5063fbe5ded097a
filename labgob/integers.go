package labgob

import (
	"bytes"
	"errors"
	"io"
)

// An Integer is a number in a stream, and its place there.
type Integer struct {
	N      int64
	Field  string // the innermost struct field that contains it; "" if there is none
	InList bool   // it is within a slice or an array
}

// Integers calls visit for each integer in a stream of a [LabEncoder] or a gob.Encoder, in order.
// It needs none of the stream's Go types, so the suites can read with it what other people's code
// has saved. It includes the integer fields that are zero, which a stream leaves out, but nothing
// within maps and interfaces.
func Integers(stream []byte, visit func(Integer)) error {
	s := &NewDecoder(bytes.NewReader(stream)).stream
	for {
		err := s.read(func(d *decoder, w *wireType) error {
			if w.kind != kindStruct {
				if err := d.singleton(); err != nil {
					return err
				}
			}
			return d.integers(w, Integer{}, visit, 0)
		})
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// integers reads a value of type w, which is at the place that at describes.
func (d *decoder) integers(w *wireType, at Integer, visit func(Integer), depth int) error {
	switch {
	case depth > maxDepth:
		return errDepth
	case w.isInteger():
		x, err := d.uint()
		if at.N = int64(x); w.kind == kindInt {
			at.N = toInt(x)
		}
		if err == nil {
			visit(at)
		}
		return err
	case w.kind == kindSlice || w.kind == kindArray:
		at.InList = true
		n, err := d.length()
		for ; n > 0 && err == nil; n-- {
			err = d.integers(w.elem, at, visit, depth+1)
		}
		return err
	case w.kind != kindStruct:
		return d.skip(w, depth)
	}
	next, err := d.nextField(-1, w)
	for i := 0; i < len(w.fields) && err == nil; i++ {
		f := w.fields[i]
		if at.Field = f.name; i < next {
			if f.typ.isInteger() {
				visit(at)
			}
		} else if err = d.integers(f.typ, at, visit, depth+1); err == nil {
			next, err = d.nextField(i, w)
		}
	}
	return err
}

func (w *wireType) isInteger() bool { return w.kind == kindInt || w.kind == kindUint }
