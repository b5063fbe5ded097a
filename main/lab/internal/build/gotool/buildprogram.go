package gotool

import (
	"context"
	"os"
	"slices"
	"strings"

	"6.824/main/internal/goenv"
)

// Build builds ordinary programs, as opposed to test binaries. It runs "go build -o out", or
// "go install" if out is empty. args contains any further flags, followed by the packages.
//
// If the tool has a [Progress], its total counts only the packages that are not already in Go's
// build cache.
func (t Tool) Build(ctx context.Context, out string, args ...string) error {
	tempDir, err := goenv.MkdirTemp("lab-go-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tempDir)

	stopTracking := t.progress.track(tempDir, func() ([]dependency, error) {
		return t.listStalePackages(ctx, args)
	})
	defer stopTracking()

	command := []string{"build", "-o", out}
	if out == "" {
		command = []string{"install"}
	}
	t.env = append(slices.Clone(t.env), "GOTMPDIR="+tempDir)
	_, err = t.Output(ctx, append(command, args...)...)
	return err
}

// listStalePackages returns the packages that a build with the given arguments has to compile.
// Only their import paths are set.
func (t Tool) listStalePackages(ctx context.Context, buildArgs []string) ([]dependency, error) {
	command := []string{"list", "-e", "-deps", "-f={{if .Stale}}{{.ImportPath}}{{end}}"}
	output, err := t.Output(ctx, append(command, buildArgs...)...)

	var stale []dependency
	for importPath := range strings.FieldsSeq(output) {
		stale = append(stale, dependency{ImportPath: importPath})
	}
	return stale, err
}
