package evidence

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"6.824/raft/rafttest/names"
)

// An object is a message or another struct, decoded from the JSON in a trace. Its type belongs to
// the code under test, so any field may be missing or have an unexpected type.
type object map[string]any

// unknown is the sentinel for a number that cannot be read from the trace. It is less than every
// valid number, so x > y implies that x is known.
const unknown = math.MinInt32

// known reports whether none of the numbers is unknown.
func known(numbers ...int) bool { return !slices.Contains(numbers, unknown) }

// decodeObject decodes a JSON object. It returns nil if text is anything else.
func decodeObject(text json.RawMessage) object {
	var o object
	if err := json.Unmarshal(text, &o); err != nil {
		return nil
	}
	return o
}

// asObject returns a decoded JSON value as an object, or nil if it is not an object.
func asObject(value any) object {
	o, _ := value.(map[string]any)
	return o
}

// asNumber returns a decoded JSON value as an int, or unknown if it is not a 32-bit number.
func asNumber(value any) int {
	if f, ok := value.(float64); ok && math.Abs(f) < math.MaxInt32 {
		return int(f)
	}
	return unknown
}

// field returns the value of the field that best matches name, or nil: see [names.Pick].
func (o object) field(name *names.Pattern) any {
	if value, ok := names.Pick(name, maps.All(o)); ok {
		return value
	}
	return nil
}

// number returns the value of a numeric field, or unknown.
func (o object) number(name *names.Pattern) int { return asNumber(o.field(name)) }

// numbers returns the value of a field that is a list of numbers, or nil.
func (o object) numbers(name *names.Pattern) []int {
	list, _ := o.field(name).([]any)
	var numbers []int
	for _, item := range list {
		numbers = append(numbers, asNumber(item))
	}
	return numbers
}

// text returns the value of a field of any type as text, or "" if there is no such field.
func (o object) text(name *names.Pattern) string {
	value := o.field(name)
	if value == nil {
		return ""
	}
	return fmt.Sprint(value)
}

// listSuffix returns the trailing items of a list that are present in the trace, and the list's
// full length. The length is unknown if value is not a list. A trace abbreviates a long list as an
// object with the length and the last items, keyed by index:
//
//	{"…": "40 in all", "38": "a", "39": "b"}
func listSuffix(value any) (items []any, length int) {
	if list, ok := value.([]any); ok {
		return list, len(list)
	}

	shortened := asObject(value)
	lengthNote, _ := shortened["…"].(string)
	if _, err := fmt.Sscanf(lengthNote, "%d in all", &length); err != nil {
		return nil, unknown
	}
	kept := len(shortened) - 1 // all keys except "…"
	for i := length - kept; i < length; i++ {
		items = append(items, shortened[strconv.Itoa(i)])
	}
	return items, length
}
