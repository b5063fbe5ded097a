package sweep

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// These suffixes are appended to the final name of a result file.
const (
	// UnfinishedSuffix marks the result file itself while it is still being written.
	UnfinishedSuffix = ".part"

	pendingSuffix = ".pending"
	tracesSuffix  = ".traces"
)

// PendingFile returns the path of the marker file whose presence means that the results at
// resultPath may be stale. See [Task].
func PendingFile(resultPath string) string {
	return strings.TrimSuffix(resultPath, UnfinishedSuffix) + pendingSuffix
}

// TracesDir returns the directory for the traces, replay files and HTML pages of the failures in a
// result file.
func TracesDir(resultPath string) string {
	return strings.TrimSuffix(resultPath, UnfinishedSuffix) + tracesSuffix
}

// isCompanionPath reports whether path is a [PendingFile] or a [TracesDir].
func isCompanionPath(path string) bool {
	suffix := filepath.Ext(path)
	return suffix == pendingSuffix || suffix == tracesSuffix
}

// FindFiles expands command-line arguments into the paths of result files. A directory stands for
// all result files in it, including unfinished ones.
func FindFiles(args []string) ([]string, error) {
	var paths []string
	for _, arg := range args {
		info, err := os.Stat(arg)
		if err != nil {
			if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
				err = pathErr.Err // Drop the prefix "stat <path>".
			}
			return nil, fmt.Errorf("%s: %w", arg, err)
		}
		if isCompanionPath(arg) && len(args) > 1 { // It probably came from a glob like results/*.
			continue
		}
		if !info.IsDir() {
			paths = append(paths, arg)
			continue
		}

		for _, pattern := range []string{"*.jsonl", "*.jsonl" + UnfinishedSuffix} {
			names, err := fs.Glob(os.DirFS(arg), pattern)
			if err != nil {
				return nil, err
			}
			for _, name := range names {
				paths = append(paths, filepath.Join(arg, name))
			}
		}
	}
	if len(paths) == 0 {
		return nil, errors.New("found no result files (*.jsonl)")
	}
	return paths, nil
}
