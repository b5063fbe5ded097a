package testbin

import (
	"path/filepath"
	"strings"
)

// dropForeignPaths removes the paths from the result of a contained process that lead out of its
// trace directory. We read, replace and delete the files that a result names, with our own rights.
func (b Binary) dropForeignPaths(result *Result) {
	if !b.Sandbox.Contains() {
		return
	}
	isForeign := func(path string) bool {
		return path != filepath.Clean(path) ||
			!strings.HasPrefix(path, b.TraceDir+string(filepath.Separator))
	}
	if isForeign(result.Page) {
		result.Page = ""
	}
	if result.Report != nil && isForeign(result.Report.Trace) {
		result.Report.Trace = ""
	}
	if result.Shrunk != nil && isForeign(result.Shrunk.File) {
		result.Shrunk = nil
	}
}
