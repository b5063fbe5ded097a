package play

import (
	"encoding/json"
	"path"
	"slices"
)

// A Cue describes the events at which time stops. It is a pattern for an event's JSON, as the page
// gets it:
//
//	{"kind": "replied", "node": "client/*", "says": {"Result": {}}}
//
// An object matches if it has the pattern's fields, and a list if it has an item for each of the
// pattern's. Texts are patterns of [path.Match]. In the events of a call, node is the caller and
// to is the server, also for the reply.
type Cue map[string]any

// meets reports whether an event matches one of the cues.
func (r *recorded) meets(cues []Cue) bool {
	var events []any
	if len(cues) == 0 || json.Unmarshal(appendEvents(nil, []recorded{*r}), &events) != nil {
		return false
	}
	return slices.ContainsFunc(cues, func(c Cue) bool {
		return matches(map[string]any(c), events[0])
	})
}

func matches(pattern, value any) bool {
	switch p := pattern.(type) {
	case map[string]any:
		object, ok := value.(map[string]any)
		for name, field := range p {
			ok = ok && matches(field, object[name])
		}
		return ok
	case []any:
		list, ok := value.([]any)
		for _, item := range p {
			ok = ok && slices.ContainsFunc(list, func(v any) bool { return matches(item, v) })
		}
		return ok
	case string:
		text, ok := value.(string)
		matched, _ := path.Match(p, text) // a malformed pattern matches nothing
		return ok && matched
	}
	return pattern == value
}
