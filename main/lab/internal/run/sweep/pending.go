package sweep

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/textfile"
)

// The suffixes of what lies beside a result file.
const (
	pendingSuffix = ".pending"
	tracesSuffix  = ".traces"
)

// PendingFile returns the file in which a [Task] for a result file leaves its mark.
func PendingFile(result string) string {
	return strings.TrimSuffix(result, Unfinished) + pendingSuffix
}

// TracesDir returns the folder for the traces, cases and pages of a result file's failures.
func TracesDir(result string) string {
	return strings.TrimSuffix(result, Unfinished) + tracesSuffix
}

// isBesideResults reports whether a path is a [PendingFile] or a [TracesDir].
func isBesideResults(path string) bool {
	suffix := filepath.Ext(path)
	return suffix == pendingSuffix || suffix == tracesSuffix
}

// A Task is one start of a command that writes a result file.
//
// The file may be of an earlier run, on other code. A task that refuses it, whose code does not
// build, or that is killed early, must not leave it looking current. So a task marks the file as
// pending before it does anything else, and removes the mark once the file is known to be its own.
type Task struct {
	result string // "" if there is no file, or it has been accepted
}

// Begin starts a task for a result file, which may be "".
func Begin(result string) (*Task, error) {
	t := &Task{result}
	return t, t.mark(notEnded)
}

const notEnded = "it is still running, or was stopped"

// Accept removes the mark.
func (t *Task) Accept() error {
	if t.result == "" {
		return nil
	}
	err := os.Remove(PendingFile(t.result))
	if err != nil && exists(PendingFile(t.result)) {
		return err
	}
	t.result = ""
	return nil
}

// End puts the reason why the task has failed into its mark, unless the file has been accepted.
func (t *Task) End(ctx context.Context, failure error) {
	if failure != nil && ctx.Err() == nil {
		_ = t.mark(failure.Error()) // the mark of Begin suffices
	}
}

func (t *Task) mark(reason string) error {
	if t.result == "" || !(hasResults(t.result) || hasResults(t.result+Unfinished)) {
		return nil
	}
	return os.WriteFile(PendingFile(t.result), []byte(reason+"\n"), 0o644)
}

// hasResults reports whether a file begins like one of seeds or of grades.
func hasResults(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	lines := textfile.NewScanner(file, Limits)
	var versions struct{ Sweep, Grades int }
	return lines.Scan() && json.Unmarshal(lines.Bytes(), &versions) == nil &&
		versions.Sweep+versions.Grades > 0
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// CheckCurrent returns an error if a [Task] has left its mark on one of these result files.
func CheckCurrent(results []string) error {
	pending := slices.DeleteFunc(slices.Clone(results),
		func(result string) bool { return !exists(PendingFile(result)) })
	if len(pending) == 0 {
		return nil
	}
	mark := PendingFile(pending[0])
	text, err := os.ReadFile(mark)
	if err != nil {
		text = []byte(err.Error())
	}
	return fmt.Errorf("incomplete: %d of %d result files may be out of date, since a later task "+
		"has not accepted them. The task for %s: %s\n"+
		"Run the tasks again, with a new folder if the code or the flags have changed. To count "+
		"the earlier results instead, remove %s",
		len(pending), len(results), pending[0], cmp.Or(strings.TrimSpace(string(text)), notEnded),
		filepath.Join(filepath.Dir(mark), "*"+pendingSuffix))
}
