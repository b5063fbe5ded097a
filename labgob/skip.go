package labgob

// skip reads a value of type w and discards it.
func (d *decoder) skip(w *wireType, depth int) error {
	if depth > maxDepth {
		return errDepth
	}
	switch w.kind {
	case kindBool, kindInt, kindUint, kindFloat:
		_, err := d.uint()
		return err
	case kindComplex:
		_, err := d.complex()
		return err
	case kindString, kindBytes, kindOpaque:
		_, err := d.bytes()
		return err
	case kindInterface:
		return d.skipInterface(depth + 1)
	case kindArray, kindSlice:
		n, err := d.length()
		if err == nil && w.kind == kindArray && n != w.len && d.names == nil {
			err = errLength
		}
		for ; n > 0 && err == nil; n-- {
			err = d.skip(w.elem, depth+1)
		}
		return err
	case kindMap:
		n, err := d.length()
		for ; n > 0 && err == nil; n-- {
			if err = d.skip(w.key, depth+1); err == nil {
				err = d.skip(w.elem, depth+1)
			}
		}
		return err
	case kindStruct:
		if d.names != nil {
			return d.skipNamedFields(depth + 1)
		}
		n := len(w.fields)
		for i := -1; ; {
			var err error
			if i, err = d.nextField(i, w); err != nil || i == n {
				return err
			}
			if err := d.skip(w.fields[i].typ, depth+1); err != nil {
				return err
			}
		}
	default:
		return errUndefined
	}
}

// skipTopLevel discards a top-level value.
func (d *decoder) skipTopLevel(w *wireType, depth int) error {
	if w.kind != kindStruct {
		if err := d.singleton(); err != nil {
			return err
		}
	}
	return d.skip(w, depth)
}

// skipInterface discards an interface value. In a stream it cannot jump to the end, because
// encoding/gob defines types inside interface values, and later values may use them. The same
// goes for the names of fields in a named message.
func (d *decoder) skipInterface(depth int) error {
	name, err := d.bytes()
	if err != nil || len(name) == 0 {
		return err
	}
	var w *wireType
	switch {
	case d.stream != nil:
		w, err = d.typeSequence()
	case d.names != nil:
		w, err = d.anyShape()
	default:
		_, err = d.bytes()
		return err
	}
	if err != nil {
		return err
	}
	return d.withLength(func() error { return d.skipTopLevel(w, depth) })
}
