package mrinput

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/mr"
)

// WarnOfUnfinishedJobs names the directories whose output may be incomplete, since they have the
// work files of a job that has not ended. It looks at the directory of each input file that is a
// job's output, and at the directory out unless that is "".
func WarnOfUnfinishedJobs(w io.Writer, files []string, out string) {
	var dirs []string
	if out != "" {
		dirs = append(dirs, out)
	}
	for _, file := range files {
		if dir, name := filepath.Split(file); mr.IsOutputFile(name) {
			dirs = append(dirs, dir)
		}
	}
	seen := map[string]bool{}
	for _, dir := range slices.Compact(dirs) {
		dir = Clean(dir)
		if seen[resolve(dir)] {
			continue
		}
		seen[resolve(dir)] = true
		entries, _ := os.ReadDir(dir) // out need not exist
		var output, work, aside bool
		for _, e := range entries {
			output = output || mr.IsOutputFile(e.Name())
			work = work || isWorkFile(e.Name())
			aside = aside || mr.IsWorkFile(e.Name()) && strings.Contains(e.Name(), ".earlier-")
		}
		outputs := filepath.Join(dir, "mr-out-*")
		switch {
		case aside:
			fmt.Fprintf(w, "warning: %s may be incomplete: a job was killed while it replaced "+
				"them; the earlier files that it had moved are %s\n", outputs,
				filepath.Join(dir, "mr-*.earlier-*"))
		case output && work:
			fmt.Fprintf(w, "warning: %s may be incomplete: a job that writes there is running "+
				"or was killed\n", outputs)
		}
	}
}
