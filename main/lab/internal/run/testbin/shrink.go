package testbin

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/shrink"
	"6.824/main/lab/internal/build/here"
)

// ShrinkOptions configure [Binary.Shrink].
type ShrinkOptions struct {
	Budget time.Duration // wall time for shrinking, or 0 for labtest's default
	Dir    string        // directory for the case file, or "" for [Binary.TraceDir]
	Save   bool          // whether to save the case as a regression test
}

// Shrink runs a failing seed, removes as many faults and operations as it can while the run still
// fails, and writes the minimized run to a case file for [Binary.Replay]. The field Shrunk of the
// result is nil if shrinking failed.
func (b Binary) Shrink(
	ctx context.Context, test string, seed int64, options ShrinkOptions,
) (Result, error) {
	b = b.withFlag("-lab.shrink")
	if options.Budget > 0 {
		b = b.withFlag("-lab.budget=" + options.Budget.String())
	}
	if dir := cmp.Or(options.Dir, b.TraceDir); dir != "" {
		b = b.WithTracing(dir)
	}
	if options.Save {
		b = b.withFlag("-lab.save")
		b.ModuleDir = "" // A saved case goes into version control, so omit this local path.
	}

	result, _, err := b.RunSeed(ctx, test, seed)
	if err != nil {
		return result, err
	}
	// The path comes from the process under test, so it is checked before we write to it.
	if result.Shrunk == nil || !isRegularFileIn(b.TraceDir, result.Shrunk.File) {
		return result, nil
	}
	return result, prependLines(result.Shrunk.File, b.caseComments()...)
}

// SaveWhole writes a case that is nothing but a seed of a scenario, for a failure that has not
// been shrunk, and returns its path. c holds the seed, the check and the digest.
func (b Binary) SaveWhole(dir string, scenario Scenario, c shrink.Case) (string, error) {
	c.Suite, c.Scenario, c.Test = scenario.Suite, path.Base(scenario.Test), scenario.Test
	c.Whole, c.Release, c.Without = true, contract.Release, b.DisabledFeatures
	c.Package = "./" + c.Suite
	relative, err := filepath.Rel(b.ModuleDir, b.Dir)
	if err == nil && filepath.IsLocal(relative) {
		c.Package = strings.TrimSuffix("./"+filepath.ToSlash(relative), "/.")
	}
	if b.ExtraFaults != "" {
		if err := c.Added.Set(b.ExtraFaults); err != nil {
			return "", err
		}
	}

	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	file := filepath.Join(dir, fmt.Sprintf("%s-%d-whole.case", c.Scenario, c.Seed))
	if err := c.Save(file); err != nil {
		return "", err
	}
	return file, prependLines(file, b.caseComments()...)
}

// isRegularFileIn reports whether file lies below dir and is a regular file, not a link.
func isRegularFileIn(dir, file string) bool {
	relative, err := filepath.Rel(dir, file)
	if err != nil || !filepath.IsLocal(relative) {
		return false
	}
	info, err := os.Lstat(file)
	return err == nil && info.Mode().IsRegular()
}

// ReplayArgs returns what "lab replay FILE" needs in the working directory in order to test this
// binary's code, with a leading space. That is nothing, unless the user has other code there.
func (b Binary) ReplayArgs() string {
	if code := cmp.Or(b.CodeDir, b.ModuleDir); here.Working().Rivals(code) {
		return " -code " + shell.Path(code)
	}
	return ""
}

// Replay runs a case file written by [Binary.Shrink]. If the case cannot be run, the result has no
// digest, and the outcome's output gives the reason.
func (b Binary) Replay(ctx context.Context, test, caseFile string) (Result, Outcome, error) {
	const anySeed = 1 // The case determines the run.
	result, outcome, err := b.withFlag("-lab.replay="+caseFile).RunSeed(ctx, test, anySeed)

	// A case from an earlier release may name a scenario that has since been renamed. The run then
	// produces no replay report, so retry with the new name.
	parent, name := path.Split(test)
	if newName := contract.Renamed(name); newName != name && result.Replayed == "" {
		return b.Replay(ctx, parent+newName, caseFile)
	}
	return result, outcome, err
}
