package play

import (
	"encoding/json"
	"path"
	"slices"
)

// A Cue is a breakpoint: a pattern for the events at which the simulation should pause. It is
// matched against the JSON form of an event, as the web page receives it:
//
//	{"kind": "replied", "node": "client/*", "says": {"Result": {}}}
//
// This cue matches any reply to a client whose body ("says") has an object in the field Result.
//
// An object matches if each field of the pattern matches. An array matches if each element of the
// pattern matches some element. Strings are glob patterns for [path.Match], and other values must
// be equal. In all events of an RPC, including the reply, "node" is the caller and "to" is the
// server.
type Cue map[string]any

// matchesAny reports whether the event matches at least one of the cues.
func (e *recordedEvent) matchesAny(cues []Cue) bool {
	if len(cues) == 0 {
		return false
	}
	var decoded any
	if err := json.Unmarshal(e.appendJSON(nil), &decoded); err != nil {
		return false
	}
	for _, cue := range cues {
		if matchJSON(map[string]any(cue), decoded) {
			return true
		}
	}
	return false
}

// matchJSON reports whether a decoded JSON value matches pattern, by the rules of [Cue].
func matchJSON(pattern, value any) bool {
	switch pattern := pattern.(type) {
	case map[string]any:
		object, ok := value.(map[string]any)
		return ok && matchObject(pattern, object)
	case []any:
		array, ok := value.([]any)
		return ok && matchArray(pattern, array)
	case string:
		text, ok := value.(string)
		matched, _ := path.Match(pattern, text) // a malformed pattern matches nothing
		return ok && matched
	default:
		return pattern == value
	}
}

func matchObject(patterns, object map[string]any) bool {
	for name, pattern := range patterns {
		if !matchJSON(pattern, object[name]) {
			return false
		}
	}
	return true
}

func matchArray(patterns, array []any) bool {
	for _, pattern := range patterns {
		if !slices.ContainsFunc(array, func(item any) bool { return matchJSON(pattern, item) }) {
			return false
		}
	}
	return true
}
