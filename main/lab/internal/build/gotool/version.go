package gotool

import (
	"context"
	"fmt"
	"go/version"
	"regexp"
	"strings"
)

// MinVersion is the oldest Go release that can build this library.
const MinVersion = "go1.27"

// releasePattern matches a release such as "go1.26.2" in the output of "go version".
var releasePattern = regexp.MustCompile(`go1\.\d+(\.\d+)?`)

// CheckVersion returns an error if the toolchain that the go command selects in the tool's working
// directory is older than [MinVersion].
func (t Tool) CheckVersion(ctx context.Context) error {
	output, err := t.Output(ctx, "version")
	if err != nil {
		// The go command may have failed to download a newer toolchain. Check the installed one.
		output, err = t.InIsolatedModule(t.dir, "GOTOOLCHAIN=local").Output(ctx, "version")
		if err != nil {
			return err
		}
	}

	release := releasePattern.FindString(output)
	if release != "" && version.Compare(release, MinVersion) < 0 {
		return fmt.Errorf("%s is %s, which is too old: install Go %s or later from "+
			"https://go.dev/dl", t.path, release, strings.TrimPrefix(MinVersion, "go"))
	}
	return nil
}
