package fault

import (
	"slices"
	"strconv"

	"6.824/labrpc"
)

// A field identifies a field of [Fault] that only some kinds of faults use. Its value is the name
// that users see in documentation and errors.
type field string

const (
	fieldConditions field = "conditions" // Fault.Link
	fieldFrom       field = "from"
	fieldGroups     field = "groups"
	fieldLatency    field = "latency"
	fieldLongest    field = "longest"
	fieldMethod     field = "method"
	fieldMode       field = "mode"
	fieldN          field = "n"
	fieldNodes      field = "nodes"
	fieldPace       field = "pace"
	fieldRate       field = "rate"
	fieldSite       field = "site"
	fieldTo         field = "to"
)

// allFields lists the fields in alphabetical order.
var allFields = []field{
	fieldConditions, fieldFrom, fieldGroups, fieldLatency, fieldLongest, fieldMethod, fieldMode,
	fieldN, fieldNodes, fieldPace, fieldRate, fieldSite, fieldTo,
}

// describe returns the JSON key or keys of the field, for an error message.
func (name field) describe() string {
	if name == fieldConditions {
		return `conditions ("dropRequest", "dropReply", "duplicate", "delay", "reorder", ` +
			`"reorderBy", "bandwidth", "queue", "cut" or "hold")`
	}
	return strconv.Quote(string(name))
}

// isSet reports whether the named field of f is neither zero nor empty.
func (f *Fault) isSet(name field) bool {
	switch name {
	case fieldConditions:
		return f.Link != nil && *f.Link != labrpc.Conditions{}
	case fieldFrom:
		return len(f.From) > 0
	case fieldGroups:
		return len(f.Groups) > 0
	case fieldLatency:
		return !f.Latency.IsZero()
	case fieldLongest:
		return f.Longest != 0
	case fieldMethod:
		return f.Method != ""
	case fieldMode:
		return f.Mode != ""
	case fieldN:
		return f.N != 0
	case fieldNodes:
		return len(f.Nodes) > 0
	case fieldPace:
		return f.Pace != 0
	case fieldRate:
		return f.Rate != 0
	case fieldSite:
		return f.Site != ""
	case fieldTo:
		return len(f.To) > 0
	}
	return false
}

// unset sets the named field of f to its zero value.
func (f *Fault) unset(name field) {
	switch name {
	case fieldConditions:
		f.Link = nil
	case fieldFrom:
		f.From = nil
	case fieldGroups:
		f.Groups = nil
	case fieldLatency:
		f.Latency = labrpc.Dist{}
	case fieldLongest:
		f.Longest = 0
	case fieldMethod:
		f.Method = ""
	case fieldMode:
		f.Mode = ""
	case fieldN:
		f.N = 0
	case fieldNodes:
		f.Nodes = nil
	case fieldPace:
		f.Pace = 0
	case fieldRate:
		f.Rate = 0
	case fieldSite:
		f.Site = ""
	case fieldTo:
		f.To = nil
	}
}

// A fieldUse states that a kind of fault uses a field.
type fieldUse struct {
	name       field
	isOptional bool
}

func required(name field) fieldUse { return fieldUse{name: name} }
func optional(name field) fieldUse { return fieldUse{name: name, isOptional: true} }

// requiredFields returns the fields that f, a fault of the kind k, must set.
func (k *kind) requiredFields(f *Fault) []field {
	var names []field
	if k.selectsLinks { // Links are selected either by Nodes, or by From and To.
		if f.isSet(fieldNodes) {
			names = append(names, fieldNodes)
		} else {
			names = append(names, fieldFrom, fieldTo)
		}
	}
	for _, use := range k.fields {
		if !use.isOptional {
			names = append(names, use.name)
		}
	}
	return names
}

// unusedFields returns the fields that have no meaning for f, or nil if its kind is unknown.
func (f *Fault) unusedFields() []field {
	spec := kinds[f.Kind]
	if spec == nil {
		return nil
	}
	requiredFields := spec.requiredFields(f)
	return slices.DeleteFunc(slices.Clone(allFields), func(name field) bool {
		return slices.Contains(requiredFields, name) ||
			slices.Contains(spec.fields, optional(name)) ||
			(name == fieldMethod && spec.affectsLink != nil)
	})
}
