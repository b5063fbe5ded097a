package handout

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"go/version"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"6.824/main/internal/atomicfile"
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

// updateWorkflow writes [workflowFile] to a module that is the root of its repository. Unless
// isGraded is set, the workflow omits the final grading step. A file that exists may have been
// edited, so only its version of Go is updated.
func updateWorkflow(moduleDir string, isGraded bool) error {
	file := filepath.Join(moduleDir, workflowFile)
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		return raiseGoVersion(file)
	}

	workflow := labWorkflow(".")
	if !isGraded {
		const gradingStep = "      - name: Count the points"
		workflow, _, _ = bytes.Cut(workflow, []byte(gradingStep))
	}
	return writeFiles(moduleDir, bundle.Files{workflowFile: workflow})
}

// goVersionSetting matches a line that chooses one version of Go, such as go-version: "1.26.8".
// Its groups are the key, the version without the patch level, and the rest of the line.
var goVersionSetting = regexp.MustCompile(
	`(?m)^( *go-version: +)["']?(1\.\d+)[\w.*-]*["']?([ \t]+#.*|[ \t\r]*)$`)

// raiseGoVersion replaces each version of Go in a workflow that is too old to build the library.
// It leaves a workflow with a matrix alone, since there the key may also exclude a job.
func raiseGoVersion(file string) error {
	workflow, err := os.ReadFile(file)
	if err != nil {
		return nil // The module works without its workflow, so the update goes on.
	}
	if bytes.Contains(workflow, []byte("matrix:")) {
		return nil
	}
	raised := goVersionSetting.ReplaceAllFunc(workflow, func(setting []byte) []byte {
		groups := goVersionSetting.FindSubmatch(setting)
		key, chosen, rest := groups[1], "go"+string(groups[2]), groups[3]
		if version.Compare(chosen, gotool.MinVersion) >= 0 {
			return setting
		}
		needed := strings.TrimPrefix(gotool.MinVersion, "go")
		return fmt.Appendf(nil, "%s%q%s", key, needed, rest)
	})
	if bytes.Equal(raised, workflow) {
		return nil
	}
	return atomicfile.Save(file, raised)
}
