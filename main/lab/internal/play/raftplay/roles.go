package raftplay

import (
	"reflect"
	"strings"

	"6.824/raft"
)

// Roles lists the constants that a student's code declares for Raft's roles. Each element is a
// pair of a lowercase role name and the constant's value, such as {"leader", 2}. Reflection cannot
// see constants, so this list is the only way to know what a number in a server's role field
// means.
type Roles [][2]any

var rolesByName = map[string]raft.Role{
	"follower":     raft.Follower,
	"precandidate": raft.PreCandidate,
	"candidate":    raft.Candidate,
	"leader":       raft.Leader,
}

// decode returns the role represented by value, an int or a string. It reports false unless value
// equals the constant of exactly one role, or is a role's name, such as "Leader" (ignoring case).
func (r Roles) decode(value any) (raft.Role, bool) {
	name := ""
	for _, pair := range r {
		constantName, _ := pair[0].(string)
		constantValue, _ := intOrString(reflect.ValueOf(pair[1]))
		if constantValue != value {
			continue
		}
		if name != "" && name != constantName {
			return raft.Follower, false // the value is ambiguous
		}
		name = constantName
	}
	if text, isString := value.(string); isString && name == "" {
		name = strings.ToLower(text)
	}

	role, ok := rolesByName[name]
	return role, ok
}
