package gotool

import (
	"context"
	"os"
	"slices"
	"strings"

	"6.824/main/internal/goenv"
)

// Build runs go build with the flag -o, or go install if out is "". args are further flags, and
// the packages. The tool's [Progress] counts only the packages that Go's cache lacks.
func (t Tool) Build(ctx context.Context, out string, args ...string) error {
	temp, err := goenv.MkdirTemp("lab-go-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	defer t.progress.follow(temp, func() (stale []dependency, err error) {
		names, err := t.Output(ctx, append([]string{"list", "-e", "-deps",
			"-f={{if .Stale}}{{.ImportPath}}{{end}}"}, args...)...)
		for name := range strings.FieldsSeq(names) {
			stale = append(stale, dependency{source: source{ImportPath: name}})
		}
		return stale, err
	})()
	verb := []string{"build", "-o", out}
	if out == "" {
		verb = []string{"install"}
	}
	t.env = append(slices.Clone(t.env), "GOTMPDIR="+temp)
	_, err = t.Output(ctx, append(verb, args...)...)
	return err
}
