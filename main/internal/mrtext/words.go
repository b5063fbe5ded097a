package mrtext

import (
	"strings"
	"unicode"

	"github.com/rivo/uniseg"
	"golang.org/x/text/unicode/norm"

	"6.824/mr"
	"6.824/mr/apps"
)

// WordsName is the name of the app that [Words] returns.
const WordsName = "words"

// WordsHelp tells the users of a command what the applications take for a word.
const WordsHelp = `For wc and indexer, a word is a run of letters, as in the course. They split a
word at a combining mark, such as a decomposed accent (NFD) or a vowel sign of
Devanagari. The application words counts such words whole.`

// Words returns wc with the word boundaries of Unicode (UAX #29). They use no dictionary: each
// Chinese character is a word. Segments without a letter or a number are not counted.
func Words() (mr.App, error) {
	app, err := apps.Lookup("wc")
	app.Name = WordsName
	app.Map = func(t *mr.Task, _, text string) {
		for word, state := "", -1; text != ""; {
			word, text, state = uniseg.FirstWordInString(text, state)
			if strings.ContainsFunc(word, alphanumeric) {
				t.Emit(norm.NFC.String(word), "1") // é may be one code point or two
			}
		}
	}
	return app, err
}

func alphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsNumber(r) }
