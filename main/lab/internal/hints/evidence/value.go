package evidence

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"6.824/raft/rafttest/names"
)

// An object is a message or a struct, decoded from a trace's JSON.
type object map[string]any

// unknown stands for a number that is missing from the trace.
const unknown = math.MinInt32

func known(numbers ...int) bool { return !slices.Contains(numbers, unknown) }

// decode returns nil if text is not a JSON object.
func decode(text json.RawMessage) (o object) {
	_ = json.Unmarshal(text, &o)
	return o
}

func asObject(v any) object {
	o, _ := v.(map[string]any)
	return o
}

// get returns the field with such a name, or nil: see [names.Pick].
func (o object) get(n *names.Pattern) any {
	if value, ok := names.Pick(n, maps.All(o)); ok {
		return value
	}
	return nil
}

func (o object) number(n *names.Pattern) int { return asNumber(o.get(n)) }

// text returns a field as text, "" if there is none.
func (o object) text(n *names.Pattern) string { return fmt.Sprint(cmp.Or(o.get(n), "")) }

func asNumber(v any) int {
	if f, ok := v.(float64); ok && math.Abs(f) < math.MaxInt32 {
		return int(f)
	}
	return unknown
}

// lastItems returns the last items of a list, since a trace shortens long ones, and its full
// length.
func lastItems(v any) (items []any, length int) {
	if items, ok := v.([]any); ok {
		return items, len(items)
	}
	o := asObject(v)
	if _, err := fmt.Sscanf(fmt.Sprint(o["…"]), "%d in all", &length); err != nil {
		return nil, unknown
	}
	for i := length - (len(o) - 1); i < length; i++ {
		items = append(items, o[strconv.Itoa(i)])
	}
	return items, length
}
