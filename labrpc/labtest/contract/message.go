package contract

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// A Message is a text that is put into words only when it is shown, in the reader's language. It
// has either a key with arguments, or a text that is the same in all languages.
type Message struct {
	Key  string    `json:"key,omitempty"` // the English format, as for [fmt.Sprintf]
	Args []Message `json:"args,omitempty"`
	Text string    `json:"text,omitempty"` // a name, a number, a line of code
}

// A Translation has formats in another language, by their keys. These name the arguments by
// number, as in %[2]s. A missing one stays English, so nil means English.
type Translation map[string]string

// Of returns the translation of a key, or else the key.
func (t Translation) Of(key string) string {
	if format, ok := t[key]; ok {
		return format
	}
	return key
}

// Say returns the message that reads as fmt.Sprintf(format, args...) in English. An argument is
// translated, too, if it is a Message or has a method Message that returns one. Other arguments
// are printed at once, so they may change afterwards.
func Say(format string, args ...any) Message {
	english := fmt.Sprintf(format, args...)
	m := Message{Key: format}
	if len(args) > 0 {
		m.Args = make([]Message, len(args))
	}
	catchers := make([]any, len(args))
	for i, arg := range args {
		catchers[i] = catcher{arg, &m.Args[i]}
	}
	fmt.Fprintf(io.Discard, format, catchers...)
	switch {
	case m.String() != english: // as with %T, or a width that is an argument
		return Verbatim(english)
	case format == "%s" && len(args) == 1:
		return m.Args[0]
	}
	return m
}

// A catcher stands in for an argument, to see with which verb the format prints it.
type catcher struct {
	arg any
	to  *Message
}

func (c catcher) Format(f fmt.State, verb rune) {
	switch arg := c.arg.(type) {
	case Message:
		*c.to = arg
	case interface{ Message() Message }:
		*c.to = arg.Message()
	default:
		c.to.Text = fmt.Sprintf(fmt.FormatString(f, verb), arg)
	}
}

// Verbatim returns a message that is never translated.
func Verbatim(text string) Message { return Message{Text: text} }

// Term returns the message for a name that is its own key, such as that of a check.
func Term(name string) Message { return Message{Key: strings.ReplaceAll(name, "%", "%%")} }

// Join returns the messages that are not empty, with a separator between them.
func Join(separator string, parts ...Message) Message {
	parts = slices.DeleteFunc(slices.Clone(parts), Message.IsZero)
	switch len(parts) {
	case 0:
		return Message{}
	case 1:
		return parts[0]
	}
	next := strings.ReplaceAll(separator, "%", "%%") + "%s"
	return Message{Key: "%s" + strings.Repeat(next, len(parts)-1), Args: parts}
}

// Errorf is [Say] for an error. A message that has the error as an argument can translate it.
func Errorf(format string, args ...any) error { return &messageError{Say(format, args...)} }

type messageError struct{ m Message }

func (e *messageError) Error() string    { return e.m.String() }
func (e *messageError) Message() Message { return e.m }

// IsZero reports whether the message is empty.
func (m Message) IsZero() bool { return m.Key == "" && m.Text == "" }

// String returns the message in English.
func (m Message) String() string { return m.In(nil) }

// In returns the message in the language of a translation.
func (m Message) In(t Translation) string {
	if m.Key == "" {
		return m.Text
	}
	args := make([]any, len(m.Args))
	for i, arg := range m.Args {
		args[i] = printed(arg.In(t))
	}
	return fmt.Sprintf(t.Of(m.Key), args...)
}

// printed is an argument that has been printed already, so that it fits any verb. A width counts
// the columns of a terminal.
type printed string

func (p printed) Format(f fmt.State, _ rune) {
	text := string(p)
	if width, ok := f.Width(); ok {
		if pad := strings.Repeat(" ", max(0, width-columns(text))); f.Flag('-') {
			text += pad
		} else {
			text = pad + text
		}
	}
	_, _ = io.WriteString(f, text)
}
