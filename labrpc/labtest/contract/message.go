package contract

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// A Message is a text that can be translated when it is shown. It has either a Key with Args, or a
// Text that is the same in all languages.
type Message struct {
	Key  string    `json:"key,omitempty"`  // the English format, as for [fmt.Sprintf]
	Args []Message `json:"args,omitempty"` // the arguments of the format
	Text string    `json:"text,omitempty"` // a literal text, such as a name or a line of code
}

// A Translation maps English formats to formats in another language. A translated format refers to
// its arguments by number, as in %[2]s. A format that is not in the map stays in English, so a nil
// Translation means English.
type Translation map[string]string

// Of returns the translation of key, or key itself if there is none.
func (t Translation) Of(key string) string {
	if format, ok := t[key]; ok {
		return format
	}
	return key
}

// Say is like [fmt.Sprintf], but returns a translatable message. An argument is translatable too
// if it is a Message, or has a method Message that returns one. Other arguments are formatted
// immediately, so the caller may change them afterwards.
func Say(format string, args ...any) Message {
	english := fmt.Sprintf(format, args...)
	message := Message{Key: format}
	if len(args) > 0 {
		message.Args = make([]Message, len(args))
	}

	// Let package fmt pair each argument with its verb, and record the results in message.Args.
	recorders := make([]any, len(args))
	for i, arg := range args {
		recorders[i] = argRecorder{arg: arg, dest: &message.Args[i]}
	}
	fmt.Fprintf(io.Discard, format, recorders...)

	if message.String() != english {
		// Some formats bypass the recorders, such as %T and %*d. They can't be translated.
		return Verbatim(english)
	}
	if format == "%s" && len(args) == 1 {
		return message.Args[0]
	}
	return message
}

// An argRecorder is a [fmt.Formatter] that stores its argument in dest instead of printing it.
type argRecorder struct {
	arg  any
	dest *Message
}

func (r argRecorder) Format(f fmt.State, verb rune) {
	switch arg := r.arg.(type) {
	case Message:
		*r.dest = arg
	case interface{ Message() Message }:
		*r.dest = arg.Message()
	default:
		r.dest.Text = fmt.Sprintf(fmt.FormatString(f, verb), arg)
	}
}

// Verbatim returns a message that is never translated.
func Verbatim(text string) Message { return Message{Text: text} }

// Term returns a translatable message for a fixed phrase, such as the name of a check. A percent
// sign in the phrase has no special meaning.
func Term(name string) Message { return Message{Key: strings.ReplaceAll(name, "%", "%%")} }

// Join concatenates the parts that are not empty, with separator between them.
func Join(separator string, parts ...Message) Message {
	parts = slices.DeleteFunc(slices.Clone(parts), Message.IsZero)
	switch len(parts) {
	case 0:
		return Message{}
	case 1:
		return parts[0]
	}
	nextPart := strings.ReplaceAll(separator, "%", "%%") + "%s"
	return Message{Key: "%s" + strings.Repeat(nextPart, len(parts)-1), Args: parts}
}

// Errorf is like [Say], but returns an error. The error remains translatable when it is passed to
// Say as an argument.
func Errorf(format string, args ...any) error {
	return &messageError{message: Say(format, args...)}
}

// A messageError is an error with a translatable text.
type messageError struct{ message Message }

func (e *messageError) Error() string    { return e.message.String() }
func (e *messageError) Message() Message { return e.message }

// IsZero reports whether the message is empty.
func (m Message) IsZero() bool { return m.Key == "" && m.Text == "" }

// String returns the message in English.
func (m Message) String() string { return m.In(nil) }

// In returns the message in the language of t.
func (m Message) In(t Translation) string {
	if m.Key == "" {
		return m.Text
	}
	args := make([]any, len(m.Args))
	for i, arg := range m.Args {
		args[i] = formattedArg(arg.In(t))
	}
	return fmt.Sprintf(t.Of(m.Key), args...)
}

// A formattedArg is an argument that has been formatted already. Its Format method ignores the
// verb, and only pads the text to the requested width in terminal columns.
type formattedArg string

func (a formattedArg) Format(f fmt.State, _ rune) {
	text := string(a)
	if width, ok := f.Width(); ok {
		padding := strings.Repeat(" ", max(0, width-columns(text)))
		if f.Flag('-') {
			text += padding
		} else {
			text = padding + text
		}
	}
	_, _ = io.WriteString(f, text)
}

// columns returns the width of English or Chinese text in a terminal, where a Chinese character
// takes two columns.
func columns(text string) int {
	const firstCJK = 0x2e80
	width := 0
	for _, r := range text {
		if r >= firstCJK {
			width += 2
		} else {
			width++
		}
	}
	return width
}
