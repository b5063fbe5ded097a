package labgob

import (
	"fmt"
	"maps"
	"unsafe"
)

// A decStream is the receiving half of a stream: it remembers the types that the stream has
// defined.
type decStream struct {
	// next returns the next message without its length, valid until the following call. At
	// the end of the stream it returns io.EOF.
	next    func() ([]byte, error)
	types   map[int32]*wireType // by id; includes types that are referred to but not yet defined
	engines map[engineKey]*engine
}

// typeByID returns the type with the given id, which may still be undefined.
func (s *decStream) typeByID(id int32) *wireType {
	if id > 0 && int(id) < len(basicTypes) {
		return basicTypes[id]
	}
	w := s.types[id]
	if w == nil {
		if s.types == nil {
			s.types = map[int32]*wireType{}
		}
		w = new(wireType)
		s.types[id] = w
	}
	return w
}

// engineFor returns the engine that decodes w into t.
func (s *decStream) engineFor(w *wireType, t *typeInfo) (*engine, error) {
	key := engineKey{wire: w, info: t}
	if eng := s.engines[key]; eng != nil {
		return eng, nil
	}
	all, err := compile(key)
	if err != nil {
		return nil, err
	}
	if s.engines == nil {
		s.engines = all
	} else {
		maps.Copy(s.engines, all)
	}
	return all[key], nil
}

// decode reads the next value, and any type definitions before it, into the variable at p, which
// is of type r. If r is nil, it skips the value. It leaves the variable alone until the value
// arrives.
func (s *decStream) decode(r *typeRef, p unsafe.Pointer) error {
	return s.read(func(d *decoder, w *wireType) error { return d.decode(w, r, p) })
}

// read reads type definitions up to the next value, and calls value to read that.
func (s *decStream) read(value func(*decoder, *wireType) error) error {
	for first := true; ; first = false {
		msg, err := s.next()
		if err != nil {
			if !first {
				err = noEOF(err)
			}
			return err
		}
		d := newDecoder(msg, s)
		id, err := d.typeID()
		if err != nil {
			return err
		}
		if id >= 0 {
			if err := value(&d, s.typeByID(id)); err != nil {
				return err
			}
			return d.end()
		}
		if err := d.definition(-id); err != nil {
			return err
		}
		if err := d.end(); err != nil {
			return err
		}
	}
}

// decode reads a value of type w as [decStream.decode] does.
func (d *decoder) decode(w *wireType, r *typeRef, p unsafe.Pointer) error {
	if r == nil {
		return d.skipTopLevel(w, 0)
	}
	eng, err := d.stream.engineFor(w, r.typeInfo)
	if err != nil {
		return err
	}
	return d.topLevel(eng, r.alloc(p), 0)
}

// typeID reads a type id. It precedes a value or, if negative, the definition of type -id.
func (d *decoder) typeID() (int32, error) {
	x, err := d.uint()
	if err != nil {
		return 0, err
	}
	id := toInt(x)
	if id < -maxID || id > maxID {
		return 0, fmt.Errorf("labgob: type id %d out of range", id)
	}
	return int32(id), nil
}

// definition reads the definition of the type with the given id.
func (d *decoder) definition(id int32) error {
	w := d.stream.typeByID(id)
	if id < firstID || w.kind != kindNone {
		return fmt.Errorf("labgob: duplicate definition of type id %d", id)
	}
	var def definition
	if err := d.value(definitionEngine(), unsafe.Pointer(&def), 0); err != nil {
		return err
	}
	defined, err := def.wireType(d.stream.typeByID)
	if err != nil {
		return err
	}
	*w = *defined
	return nil
}

// typeSequence reads the type of an interface's concrete value.
//
// A labgob stream defines types only between values. An encoding/gob stream defines them
// right here, which ends the message: the value continues in the next message or, in an
// interface within an interface, after another length.
func (d *decoder) typeSequence() (*wireType, error) {
	for {
		id, err := d.typeID()
		if err != nil {
			return nil, err
		}
		if id >= 0 {
			return d.stream.typeByID(id), nil
		}
		if err := d.definition(-id); err != nil {
			return nil, err
		}
		d.splits++
		if d.off < len(d.b) {
			if _, err := d.uint(); err != nil {
				return nil, err
			}
			continue
		}
		if d.b, err = d.stream.next(); err != nil {
			return nil, noEOF(err)
		}
		d.off = 0
		d.budget += allocBudget(d.b)
	}
}
