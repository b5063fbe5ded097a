package mr

import (
	"fmt"
	"os"
	"regexp"
	"slices"
)

// Which files of a folder belong to jobs. A job touches no others, and never one of its inputs.

var (
	outputName = regexp.MustCompile(`^mr-out-[0-9]+$`)
	// temporaryName matches [MapFile], [ReduceFile], and the files from which workers make those.
	temporaryName = regexp.MustCompile(
		`^mr-([A-Za-z0-9]+)-[mr][0-9]+-[0-9]+\.[0-9]+` +
			`(\.(tmp|marker|idle|spill[0-9]+|merge[.0-9]*))*$`)
	asideName = regexp.MustCompile(`^mr-[A-Za-z0-9]+\.earlier-[0-9]+$`)
)

// IsOutputFile reports whether a file's name is that of a job's output, as from [OutputFile]. A
// job that succeeds replaces all such files in its folder.
func IsOutputFile(name string) bool { return outputName.MatchString(name) }

// IsWorkFile reports whether a file's name is that of an intermediate or temporary file of a job.
// A job removes such files from its folder.
func IsWorkFile(name string) bool {
	return temporaryName.MatchString(name) || asideName.MatchString(name)
}

// localStore is a store.Dir, or a store that embeds one.
type localStore interface {
	CheckInputs(paths []string, replaced func(name string) bool) error
}

// checkFolder returns an error if the job would remove or overwrite one of its inputs, or its
// journal. It can tell only for a store and a journal that are on this machine.
func (cfg *Config) checkFolder() error {
	var inputs []string
	for _, p := range slices.Concat(cfg.Splits...) {
		inputs = append(inputs, p.File)
	}
	inputs = slices.Compact(inputs)
	if j, ok := cfg.Journal.(*JournalFile); ok {
		if err := j.checkInputs(inputs); err != nil {
			return err
		}
		inputs = append(inputs, j.path)
	}
	dir, ok := cfg.Store.(localStore)
	if !ok {
		return nil
	}
	return dir.CheckInputs(inputs,
		func(name string) bool { return IsOutputFile(name) || IsWorkFile(name) })
}

// checkInputs returns an error if writing the journal would overwrite one of the inputs.
func (j *JournalFile) checkInputs(inputs []string) error {
	for _, path := range []string{j.path, j.tempPath()} {
		written, err := os.Stat(path)
		if err != nil {
			continue
		}
		for _, name := range inputs {
			if input, err := os.Stat(name); err == nil && os.SameFile(input, written) {
				return fmt.Errorf("the journal %s would overwrite the input %s", j.path, name)
			}
		}
	}
	return nil
}
