package cli

import (
	"io"
	"regexp"
	"strings"
)

// suggestion matches the beginning of a line that offers a command of lab.
var suggestion = regexp.MustCompile(`(?m)^( +(?:again|whole|see) +)lab `)

// pasteable writes the commands in reports as the user starts lab: ./lab, say, or go tool lab.
// Stored reports keep the plain name, since they travel to other machines.
type pasteable struct {
	io.Writer
	lab string
}

func (w pasteable) Write(p []byte) (int, error) {
	command := "${1}" + strings.ReplaceAll(w.lab, "$", "$$") + " "
	if _, err := w.Writer.Write(suggestion.ReplaceAll(p, []byte(command))); err != nil {
		return 0, err
	}
	return len(p), nil
}
