package rules

import (
	"reflect"

	"6.824/raft/rafttest/names"
)

// A Field is an integer or a bool in a message of a user's Raft, which a scenario can read or
// change. IsValid reports whether the message has the field.
type Field struct{ reflect.Value }

// FieldOf returns the field that matches name in the struct that body points to. For example,
// FieldOf(args, names.Commit) finds LeaderCommit as well as CommitIdx. The field must be a bool for
// [names.Granted], [names.Success] and [names.PreVote], and an integer for any other name.
func FieldOf(body any, name *names.Pattern) Field {
	message := reflect.Indirect(reflect.ValueOf(body))
	if message.Kind() != reflect.Struct {
		return Field{}
	}

	isSuitable := isInteger
	if name == names.Granted || name == names.Success || name == names.PreVote {
		isSuitable = isBool
	}
	f, ok := pickField(reflect.VisibleFields(message.Type()), name, isSuitable)
	if !ok {
		return Field{}
	}

	value, err := message.FieldByIndexErr(f.Index)
	if err != nil {
		return Field{} // the field is behind an embedded pointer that is nil
	}
	return Field{Value: value}
}

// HasFields reports whether [FieldOf] finds a field in body for each pattern.
func HasFields(body any, patterns ...*names.Pattern) bool {
	for _, name := range patterns {
		if !FieldOf(body, name).IsValid() {
			return false
		}
	}
	return true
}

// True reports whether a bool field exists and is true.
func (f Field) True() bool { return f.IsValid() && f.Bool() }

// Number returns the value of an integer field, or 0 if the field does not exist.
func (f Field) Number() int {
	if !f.IsValid() {
		return 0
	}
	return intValue(f.Value)
}

// SetNumber sets an integer field of any type: many implementations count in uint64.
func (f Field) SetNumber(n int) { f.Set(reflect.ValueOf(n).Convert(f.Type())) }
