package handout

import (
	"bytes"
	_ "embed"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/gotool"
)

// workflowFile is the GitHub Actions workflow that runs a student's tests after each push.
const workflowFile = ".github/workflows/lab.yml"

// workflowTemplate has the placeholders MODULE, for the directory of the student's module, and
// VERSION, for the Go version.
//
//go:embed workflow.yml
var workflowTemplate string

// labWorkflow returns a workflow that tests and grades the module in moduleDir, which is relative
// to the root of the repository.
func labWorkflow(moduleDir string) []byte {
	placeholders := strings.NewReplacer(
		// The first pair yields "go.sum" rather than "./go.sum" if moduleDir is ".".
		"MODULE/go.sum", path.Join(moduleDir, "go.sum"),
		"MODULE", moduleDir,
		"VERSION", strings.TrimPrefix(gotool.MinVersion, "go"),
	)
	return []byte(placeholders.Replace(workflowTemplate))
}

// addWorkflow writes [workflowFile] to a module that is the root of its repository. It does
// nothing if the file already exists. Unless isGraded is set, the workflow omits the final grading
// step.
func addWorkflow(moduleDir string, isGraded bool) error {
	_, err := os.Stat(filepath.Join(moduleDir, workflowFile))
	if !errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	workflow := labWorkflow(".")
	if !isGraded {
		const gradingStep = "      - name: Count the points"
		workflow, _, _ = bytes.Cut(workflow, []byte(gradingStep))
	}
	return writeFiles(moduleDir, bundle.Files{workflowFile: workflow})
}
