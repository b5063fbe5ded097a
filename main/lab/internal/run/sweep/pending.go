package sweep

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/textfile"
)

// A Task is one invocation of a command that writes a result file.
//
// The file may already exist from a run on older code. If the task then fails early, for example
// because the new code does not build, the old results must not look current. So a task first
// creates a marker, the [PendingFile]. It removes the marker once it has verified that the result
// file belongs to the current run.
type Task struct {
	resultPath string // "" if the task has no result file, and after [Task.Accept]
}

// stillRunning is the text of a marker until its task reports a failure.
const stillRunning = "it is still running, or was stopped"

// Begin starts a task, and marks any existing results at resultPath as pending. If resultPath is
// "", the task does nothing.
func Begin(resultPath string) (*Task, error) {
	task := &Task{resultPath: resultPath}
	return task, task.writeMarker(stillRunning)
}

// Accept declares that the result file belongs to the current run, and removes the marker.
func (t *Task) Accept() error {
	if t.resultPath == "" {
		return nil
	}
	err := os.Remove(PendingFile(t.resultPath))
	if err != nil && pathExists(PendingFile(t.resultPath)) {
		return err
	}
	t.resultPath = ""
	return nil
}

// End writes taskErr, the error with which the task ended, to the marker. It does nothing if
// taskErr is nil, if ctx was canceled, or after [Task.Accept].
func (t *Task) End(ctx context.Context, taskErr error) {
	if taskErr != nil && ctx.Err() == nil {
		_ = t.writeMarker(taskErr.Error()) // If this fails, the original marker still exists.
	}
}

// writeMarker writes reason to the marker, provided that there are results that could be stale.
func (t *Task) writeMarker(reason string) error {
	if t.resultPath == "" {
		return nil
	}
	if !isResultFile(t.resultPath) && !isResultFile(t.resultPath+UnfinishedSuffix) {
		return nil
	}
	return os.WriteFile(PendingFile(t.resultPath), []byte(reason+"\n"), 0o644)
}

// isResultFile reports whether the file begins with a header from "lab run" or "lab grade".
func isResultFile(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()

	lines := textfile.NewScanner(file, Limits)
	if !lines.Scan() {
		return false
	}
	// A header stores its format version under the key "sweep" (lab run) or "grades" (lab grade).
	var versions struct{ Sweep, Grades int }
	if err := json.Unmarshal(lines.Bytes(), &versions); err != nil {
		return false
	}
	return versions.Sweep > 0 || versions.Grades > 0
}

// CheckCurrent returns an error if any of the result files is marked as pending.
func CheckCurrent(resultPaths []string) error {
	var pending []string
	for _, path := range resultPaths {
		if pathExists(PendingFile(path)) {
			pending = append(pending, path)
		}
	}
	if len(pending) == 0 {
		return nil
	}

	marker := PendingFile(pending[0])
	allMarkers := filepath.Join(filepath.Dir(marker), "*"+pendingSuffix)
	return fmt.Errorf("incomplete: %d of %d result files may be out of date, since a later task "+
		"has not accepted them. The task for %s: %s\n"+
		"Run the tasks again, with a new folder if the code or the flags have changed. To count "+
		"the earlier results instead, remove %s",
		len(pending), len(resultPaths), pending[0], readReason(marker), allMarkers)
}

// readReason returns the reason that is recorded in marker, or the error message if the marker
// cannot be read.
func readReason(marker string) string {
	text, err := os.ReadFile(marker)
	if err != nil {
		return err.Error()
	}
	return cmp.Or(strings.TrimSpace(string(text)), stillRunning)
}

func pathExists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
