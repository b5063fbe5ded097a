package cli

import (
	"io"
	"regexp"
	"strings"

	"6.824/main/internal/screen"
)

// suggestion matches the beginning of a line that offers a command of lab.
var suggestion = regexp.MustCompile(`(?m)^( +(?:again|whole|see) +)lab `)

// pasteable returns a writer that spells the commands in reports as the user starts lab: ./lab,
// say, or go tool lab. Stored reports keep the plain name, since they travel to other machines.
func pasteable(out io.Writer, lab string) io.Writer {
	command := "${1}" + strings.ReplaceAll(lab, "$", "$$") + " "
	return screen.Rewriter(out, func(text string) string {
		return suggestion.ReplaceAllString(text, command)
	})
}
