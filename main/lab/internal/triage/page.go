package triage

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
)

// OnlyTrace returns the file of the only trace in a directory.
func OnlyTrace(dir string) (string, error) {
	found, err := fs.Glob(os.DirFS(dir), "*.jsonl")
	if err != nil || len(found) == 0 {
		return "", errors.Join(err, errors.New("the run left no trace"))
	}
	return filepath.Join(dir, found[0]), nil
}

// ReadOnlyTrace reads that trace.
func ReadOnlyTrace(dir string) (*trace.Trace, error) {
	path, err := OnlyTrace(dir)
	if err != nil {
		return nil, err
	}
	return trace.Read(path)
}

// WritePage writes the page of the only trace in a directory.
func WritePage(path, dir string, lang words.Language) error {
	t, err := ReadOnlyTrace(dir)
	if err != nil {
		return err
	}
	return atomicfile.Replace(path,
		func(w io.Writer) error { return view.Formats[0].In(lang).Write(w, t, 0) })
}
