package rsm

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
)

// A snapshotSource says where a snapshot comes from.
type snapshotSource bool

const (
	ownDisk snapshotSource = false
	// The leader may be a later build. It may have added a field, as long as that is zero.
	anyServer snapshotSource = true
)

// checkFields returns an error if a state has fields that the machine has lost. stored has the
// fields of the machine that has encoded the state.
func (m *machineType) checkFields(stored stateFields, state []byte, from snapshotSource) error {
	if len(stored) == 0 || len(stored[0]) == 0 || slices.Contains(m.mayDrop, "*") ||
		reflect.DeepEqual(stored, m.fields) {
		return nil
	}
	c := comparison{stored: stored, state: state, isJSON: isJSON(state), from: from,
		seen: map[visit]bool{}}
	c.compareHeld(stored[0][0], m.typ, place{})
	lost := slices.DeleteFunc(c.lost, func(name string) bool {
		return slices.Contains(m.mayDrop, name)
	})
	if len(lost) == 0 {
		return nil
	}
	return fmt.Errorf("the state has the fields %q, which %v lacks; to keep their values, bring "+
		"the old names back, if only in JSON tags; to lose them, or if Restore reads them "+
		"itself, give the machine the method MayDrop() []string { return %#v }",
		lost, m.typ, slices.Concat(m.mayDrop, lost))
}

// A comparison looks for the stored fields in the machine's present type.
type comparison struct {
	stored stateFields
	state  []byte
	isJSON bool
	from   snapshotSource
	seen   map[visit]bool
	lost   []string
}

// A place is where a struct is in the machine.
type place struct {
	path string // such as "Accounts."
	// hidden says that the path has an unexported field, which may hold settings and not state.
	hidden bool
}

// A visit is the comparison of a stored struct with a present one.
type visit struct {
	stored  int
	present reflect.Type
	hidden  bool
}

// compareHeld compares the structs that a stored field has held with those in its present type.
func (c *comparison) compareHeld(f stateField, present reflect.Type, at place) {
	structs := structsIn(present)
	for i, index := range f.Holds {
		v := visit{index, reflect.TypeFor[struct{}](), at.hidden}
		if i < len(structs) {
			v.present = structs[i]
		}
		if c.seen[v] || index < 0 || index >= len(c.stored) {
			continue
		}
		c.seen[v] = true
		for _, inner := range c.stored[index] {
			c.compareField(inner, v.present, at)
		}
	}
}

// compareField looks for a stored field in a present struct.
func (c *comparison) compareField(f stateField, in reflect.Type, at place) {
	exported := f.isExported()
	present := c.find(f, in, nil)
	switch {
	case present == nil && exported && c.stateHas(f, at):
		c.lost = append(c.lost, at.path+f.Name)
	case f.Embedded && (present == nil || c.isJSON):
		c.compareHeld(f, in, at) // its fields may have moved to the outer struct
	case f.Embedded:
		c.compareHeld(f, present, at)
	case present != nil:
		c.compareHeld(f, present, place{at.path + f.Name + ".", at.hidden || !exported})
	}
}

// find returns the type of the field that takes the place of f, in a struct or in one that it
// embeds, or nil. outer has the structs that embed this one.
func (c *comparison) find(f stateField, in reflect.Type, outer []reflect.Type) reflect.Type {
	if slices.Contains(outer, in) {
		return nil
	}
	var promoted reflect.Type
	for candidate := range in.Fields() {
		described := describeField(candidate)
		if c.nameOf(described) == c.nameOf(f) && candidate.IsExported() == f.isExported() {
			return candidate.Type
		}
		if described.Embedded && promoted == nil {
			promoted = c.find(f, structsIn(candidate.Type)[0], append(outer, in))
		}
	}
	return promoted
}

// nameOf returns the name of a field in the state's encoding.
func (c *comparison) nameOf(f stateField) string {
	if c.isJSON {
		return cmp.Or(f.Tag, f.Name)
	}
	return f.Name
}

// stateHas reports whether the encoded state may have data of an exported field.
func (c *comparison) stateHas(f stateField, at place) bool {
	switch {
	case c.isJSON:
		return c.jsonHas(c.nameOf(f))
	case at.hidden || f.Embedded:
		return bytes.Contains(c.state, []byte(f.Name)) // as it does in gob
	}
	return true
}

// jsonHas reports whether an object in the state has a member of this name.
func (c *comparison) jsonHas(name string) bool {
	key := []byte(`"` + name + `":`)
	for rest := c.state; ; {
		var found bool
		if _, rest, found = bytes.Cut(rest, key); !found {
			return false
		}
		if c.from == ownDisk || !beginsWithZero(rest) {
			return true
		}
	}
}

// beginsWithZero reports whether the first JSON value in b stands for a zero value.
func beginsWithZero(b []byte) bool {
	b = bytes.TrimLeft(b, " ")
	for _, zero := range []string{`""`, "0", "false", "null", "[]", "{}"} {
		if rest, ok := bytes.CutPrefix(b, []byte(zero)); ok {
			return !bytes.HasPrefix(rest, []byte("."))
		}
	}
	return false
}

// isJSON reports whether a state begins with a JSON object or array.
func isJSON(state []byte) bool {
	opens := bytes.HasPrefix(state, []byte("{")) || bytes.HasPrefix(state, []byte("["))
	firstLine, _, _ := bytes.Cut(state, []byte("\n"))
	return opens && (json.Valid(firstLine) || json.Valid(state))
}
