package mrinput

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"6.824/mr"
)

// CheckFinished returns an error if one of the files is, or links to, the output of a job that has
// not ended. Such a job's work files are still in its directory.
func CheckFinished(files []string) error {
	checked := map[string]bool{}
	for _, file := range files {
		target := file
		if _, err := os.Readlink(file); err == nil {
			target = resolve(file)
		}
		dir, name := filepath.Split(target)
		if !mr.IsOutputFile(name) || checked[dir] {
			continue
		}
		checked[dir] = true
		if err := checkNoJob(Clean(dir), file); err != nil {
			return err
		}
	}
	return nil
}

// checkNoJob returns an error about the input if dir has the work files of a job.
func checkNoJob(dir, input string) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		// A probe is written before a job begins, and no later job removes it.
		if isWorkFile(e.Name()) && !strings.Contains(e.Name(), "-probe") {
			return fmt.Errorf("%s is the output of an unfinished job, which has left work files "+
				"such as %s. Wait for that job, or run it again with -o %s. If you know that the "+
				"output is whole, remove the work files", input, filepath.Join(dir, e.Name()), dir)
		}
	}
	return err
}
