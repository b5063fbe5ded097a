package property

import "fmt"

// A call is a command that is a client's operation, such as a rafttest.Op.
type call interface{ DescribeCall() string }

// ShortCommand shows a command in one line of a story, as in 7, "x" or Put("x", 7).
func ShortCommand(command any) string {
	const longest = 24
	switch command := command.(type) {
	case call:
		return command.DescribeCall()
	case string:
		if len(command) > longest {
			return fmt.Sprintf("%.*q…", longest, command)
		}
		return fmt.Sprintf("%q", command)
	}
	return fmt.Sprint(command)
}

// DifferentCommands shows two commands that are not equal. If their short forms are the same, as
// for two gets of one key, it shows them in full.
func DifferentCommands(a, b any) (string, string) {
	if ShortCommand(a) == ShortCommand(b) {
		return fmt.Sprint(a), fmt.Sprint(b)
	}
	return ShortCommand(a), ShortCommand(b)
}
