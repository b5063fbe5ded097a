package play

import (
	"fmt"

	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/play/catalog"
)

// A Text is a localizable message: a key in [catalog.Texts], and the values for the message's
// placeholders. The page translates it into the user's language. For this reason, the engine also
// reports errors as a *Text.
type Text struct {
	Key  string            `json:"key,omitempty"`
	Args map[string]string `json:"args,omitempty"`
}

// NewText returns the message with the given key. args are alternating names and values of
// placeholders, as in NewText("play.raft.term", "term", 3).
func NewText(key string, args ...any) *Text {
	t := &Text{Key: key}
	for i := 0; i+1 < len(args); i += 2 {
		if t.Args == nil {
			t.Args = map[string]string{}
		}
		t.Args[fmt.Sprint(args[i])] = fmt.Sprint(args[i+1])
	}
	return t
}

// Error returns the text in English, the default language.
func (t *Text) Error() string { return t.In("") }

// In returns the text in lang, with the placeholders filled in.
func (t *Text) In(lang words.Language) string {
	var args []any
	for name, value := range t.Args {
		args = append(args, name, value)
	}
	return catalog.Texts().Say(lang, t.Key, args...)
}

// The maximum number of characters of untrusted text that an error message quotes.
const (
	maxInputExcerpt = 60  // for a name that the user supplied
	maxErrorExcerpt = 200 // for the error message of a parser
)

// excerpt truncates user input and makes it printable, for use in an error message.
func excerpt(input string) string { return truncate(input, maxInputExcerpt) }

// truncate shortens text to maxRunes characters, adding an ellipsis if it was longer. It also
// replaces unprintable characters.
func truncate(text string, maxRunes int) string {
	if runes := []rune(text); len(runes) > maxRunes {
		text = string(runes[:maxRunes]) + "…"
	}
	return trace.Printable(text)
}
