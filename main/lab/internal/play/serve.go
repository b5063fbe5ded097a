package play

import (
	"encoding/json"
	"os"
	"testing"

	"6.824/main/lab/internal/play/catalog"
)

// ReplyFileEnv is the environment variable that names a file for the replies of [Engine.Listen].
// Standard output is not always usable, because the user's code may write to it.
const ReplyFileEnv = "LAB_PLAY_REPLIES"

// maxRequestBytes limits the size of a command. The largest saved session must fit even if JSON
// escaping turns each of its bytes into six.
const maxRequestBytes = 8 * MaxCaseBytes

// Main is the entry point of a playground program. It serves commands from the web page or from
// standard input. It does not return.
func Main(engine Engine) {
	engine.Mutant = os.Getenv(catalog.MutantEnvVar)

	// The simulator uses testing/synctest, which only works inside a test.
	test := testing.InternalTest{Name: "play", F: func(t *testing.T) {
		engine.T = t
		engine.Listen()
	}}
	matchAll := func(pattern, name string) (bool, error) { return true, nil }
	testing.Main(matchAll, []testing.InternalTest{test}, nil, nil)
}

// Serve executes a JSON-encoded [Command] and returns the JSON-encoded [Reply].
func (e *Engine) Serve(request []byte) []byte {
	if len(request) > maxRequestBytes {
		return encodeError(errTooLarge())
	}
	var command Command
	if err := json.Unmarshal(request, &command); err != nil {
		return encodeError(errBadCommand(truncate(err.Error(), maxErrorExcerpt)))
	}

	reply := e.Do(command)
	encoded, err := json.Marshal(reply)
	if err != nil { // Lab.DrawingData may return a value that cannot be encoded
		return encodeError(errBadCommand(err.Error()))
	}
	if reply.Frame == nil || reply.Events == nil {
		return encoded
	}

	// The events are already encoded, so append them to the object directly. If they were a
	// json.RawMessage field, json.Marshal would waste time validating them.
	encoded = encoded[:len(encoded)-len("}")]
	encoded = append(encoded, `,"events":`...)
	encoded = append(encoded, reply.Events...)
	return append(encoded, '}')
}

func encodeError(err *Text) []byte {
	encoded, _ := json.Marshal(Reply{Error: err}) // marshaling strings cannot fail
	return encoded
}

func errBadCommand(reason string) *Text { return NewText("play.error.command", "why", reason) }
