package sweep

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"6.824/labgob/format"
)

// CheckWritable returns an error if a result file cannot be written to path, or would replace an
// unrelated file. Calling it early avoids losing the results of a long run. It creates the parent
// directory if necessary.
func CheckWritable(path string) error {
	for _, name := range []string{path, path + UnfinishedSuffix} {
		if err := checkReplaceable(name); err != nil {
			return err
		}
	}

	dir := filepath.Dir(path)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	probe, err := os.CreateTemp(dir, ".lab-*")
	if err != nil {
		return err
	}
	probe.Close()
	return os.Remove(probe.Name())
}

// checkReplaceable returns an error unless path is missing, empty, or a result file in a format
// that this release understands.
func checkReplaceable(path string) error {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil // The file is missing, or creating its directory will give a clearer error.
	case info.IsDir():
		return fmt.Errorf("%s is a directory", path)
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s is not a regular file", path)
	case info.Size() == 0:
		return nil
	}

	_, err = Read(path)
	if err == nil {
		return nil
	}
	if !errors.Is(err, format.ErrNewer) && isTruncatedHeader(path, info.Size()) {
		return nil
	}
	return fmt.Errorf("won't overwrite %w", err)
}

// isTruncatedHeader reports whether the file holds only the beginning of a header, because its
// writer was killed.
func isTruncatedHeader(path string, size int64) bool {
	if size > int64(Limits.Line) {
		return false
	}
	data, err := os.ReadFile(path)
	if err != nil || !bytes.HasPrefix(data, []byte(`{"sweep":`)) {
		return false
	}
	return !bytes.ContainsAny(data, "\r\n") && !json.Valid(data)
}
