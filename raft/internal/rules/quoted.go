package rules

import "regexp"

// FieldsOf returns the fields whose last writes a report quotes for a check of package invariant.
// It returns nil if the check is about no fields in particular.
func FieldsOf(check string) []*regexp.Regexp {
	switch check {
	case "Election Safety":
		return fields(termField, roleField)
	case "terms never fall":
		return fields(termField)
	case "State Machine Safety":
		return fields(logField, commitField)
	case "entries are applied in order", "a snapshot does not take the service back":
		return fields(commitField, appliedField)
	}
	return nil
}

var appliedField = regexp.MustCompile(`(?i)applied_?(index|idx)?$`)
