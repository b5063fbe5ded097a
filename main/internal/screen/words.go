package screen

import (
	"cmp"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// Say is [fmt.Sprintf] in the reader's language.
func (s Screen) Say(format string, args ...any) string {
	return contract.Say(format, args...).In(s.Words)
}

// Field returns the lines of a report's field, "" if there is no text.
func (s Screen) Field(label contract.Label, text string) string {
	return contract.NewField(label, contract.Verbatim(text)).In(s.Words)
}

// Command returns a field with a command that the reader can paste.
func (s Screen) Command(label contract.Label, command string) string {
	return s.Field(label, s.Pasteable(command))
}

// Pasteable spells a command of lab as the reader starts lab. Stored reports keep the plain name,
// since they travel to other machines.
func (s Screen) Pasteable(command string) string {
	if args, ok := strings.CutPrefix(command, "lab "); ok {
		return cmp.Or(s.Lab, "lab") + " " + args
	}
	return command
}
