package mrtext

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"

	"6.824/main/internal/charset"
	"6.824/mr"
	"6.824/mr/store"
)

// TextFiles returns those files that are text for an app from [Decoding], which must not be raw.
// It reads each file up to its first invalid byte, and prints the others' names to notes.
func TextFiles(app mr.App, files []string, notes io.Writer) (texts []string, err error) {
	var others []string
	for _, file := range files {
		switch err := readThrough(app, file); {
		case err == nil:
			texts = append(texts, file)
		case errors.Is(err, charset.ErrNotText):
			others = append(others, file)
		default:
			return nil, fmt.Errorf("can't read the input %s: %w", file, err)
		}
	}
	if len(others) > 0 {
		fmt.Fprintf(notes, "not read (not text in %s):\n  %s\n", app.Encoding,
			strings.Join(others, "\n  "))
	}
	return texts, nil
}

// readThrough decodes a file, and discards its text.
func readThrough(app mr.App, file string) error {
	f, err := store.OpenFile(file)
	if err != nil {
		return err
	}
	defer f.Close()
	in := bufio.NewReader(io.NewSectionReader(f, 0, f.Size()))
	text, err := app.Decode(nil, file, in)
	if err != nil {
		return err
	}
	if text == nil {
		text = charset.Encoding{}.Reader(in)
	}
	_, err = io.Copy(io.Discard, text)
	return err
}
