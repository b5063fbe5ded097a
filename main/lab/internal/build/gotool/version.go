package gotool

import (
	"context"
	"fmt"
	"go/version"
	"regexp"
	"strings"
)

// Oldest is the oldest release of Go that builds this module.
const Oldest = "go1.26"

var release = regexp.MustCompile(`go1\.\d+(\.\d+)?`)

// CheckVersion returns an error if the go command is older than [Oldest], and can't switch to a
// newer toolchain in the tool's directory.
func (t Tool) CheckVersion(ctx context.Context) error {
	out, err := t.Output(ctx, "version")
	if err != nil { // it may have failed to download a toolchain
		if out, err = t.InOurs(t.dir, "GOTOOLCHAIN=local").Output(ctx, "version"); err != nil {
			return err
		}
	}
	if found := release.FindString(out); found != "" && version.Compare(found, Oldest) < 0 {
		return fmt.Errorf("%s is %s, which is too old: install Go %s or later from "+
			"https://go.dev/dl", t.path, found, strings.TrimPrefix(Oldest, "go"))
	}
	return nil
}
