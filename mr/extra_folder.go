package mr

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"

	"6.824/mr/store"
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
	inputs := filesOf(cfg.Splits)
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

// listOutputs returns the names of the output files in a store.
func listOutputs(s store.Store) ([]string, error) {
	names, err := s.List("mr-out-")
	return slices.DeleteFunc(names, func(name string) bool { return !IsOutputFile(name) }), err
}

// removeLeftovers removes the intermediate and temporary files of other jobs. Those jobs must have
// been killed, because two jobs can't use one folder at the same time. Earlier output that a
// killed job has set aside stays until this job has succeeded. If the folder has output, so does
// one of the other files, which shows that this output may be partial.
func (c *Coordinator) removeLeftovers() error {
	names, err := c.cfg.Store.List("mr-")
	keepOne := slices.ContainsFunc(names, IsOutputFile)
	for _, name := range names {
		m := temporaryName.FindStringSubmatch(name)
		switch isLeftover := m != nil && m[1] != c.job.ID; {
		case asideName.MatchString(name), isLeftover && keepOne:
			c.earlier.aside, keepOne = append(c.earlier.aside, name), false
		case isLeftover:
			err = errors.Join(err, c.cfg.Store.Remove(name))
		}
	}
	return err
}

// Close stops the coordinator and removes the job's intermediate files. If the job has failed or
// is unfinished, Close removes its partial output as well; an earlier job's output stays. But with
// a journal, all files of such a job stay, so that another coordinator can resume it.
func (c *Coordinator) Close() error {
	if c.loop == nil {
		return nil
	}
	c.Kill()
	<-c.stopped
	succeeded := c.Done() && c.Err() == nil
	if c.cfg.Journal != nil && !succeeded {
		return nil
	}
	var err error
	if !succeeded { // first, since the intermediate files show that the output is partial
		err = c.removePartialOutput()
	}
	names, listErr := c.cfg.Store.List("mr-" + c.job.ID + "-")
	err = errors.Join(err, listErr)
	for _, name := range names {
		if temporaryName.MatchString(name) { // with a short ID, other files may have the prefix
			err = errors.Join(err, c.cfg.Store.Remove(name))
		}
	}
	if c.release != nil {
		err = errors.Join(err, c.release())
	}
	if c.cfg.Journal != nil {
		err = errors.Join(err, c.cfg.Journal.Remove())
	}
	return err
}

// removePartialOutput removes the output of a job that has not succeeded, which could pass for the
// whole, and leaves the earlier output in place.
func (c *Coordinator) removePartialOutput() error {
	names, err := listOutputs(c.cfg.Store)
	for _, name := range names {
		if !slices.Contains(c.earlier.names, name) {
			err = errors.Join(err, c.cfg.Store.Remove(name))
		}
	}
	return errors.Join(err, c.earlier.putBack())
}
