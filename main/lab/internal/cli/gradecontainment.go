package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/run/sandbox"
)

// A containmentFlag is the value of -contain: true, false or user.
type containmentFlag struct {
	kind  sandbox.Kind
	isSet bool
}

// IsBoolFlag lets -contain stand for -contain=true.
func (*containmentFlag) IsBoolFlag() bool { return true }

func (*containmentFlag) String() string { return "" }

func (f *containmentFlag) Set(value string) error {
	f.isSet = true
	contain, err := strconv.ParseBool(value)
	switch {
	case value == "user":
		f.kind = sandbox.OwnUser
	case err != nil:
		return errors.New("must be true, false or user")
	case contain:
		f.kind = sandbox.Bubblewrap
	default:
		f.kind = sandbox.None
	}
	return nil
}

// isOwnCode reports whether the user grades code that they trust as their own. That is one folder,
// graded with -contain=false, or else without -contain, -gradescope and secret seeds.
func (o *gradeOptions) isOwnCode() bool {
	info, err := os.Stat(o.codePath)
	if err != nil || !info.IsDir() {
		return false
	}
	if o.containment.isSet {
		return o.containment.kind == sandbox.None
	}
	return !o.forGradescope() && o.policy.Secret == ""
}

// containmentKind returns the kind that -contain asks for. By default, only the user's own code is
// not contained.
func (o *gradeOptions) containmentKind() sandbox.Kind {
	if o.containment.isSet || o.isOwnCode() {
		return o.containment.kind
	}
	return sandbox.Bubblewrap
}

// setUpContainment makes the grader contain the submissions, or returns an error if this machine
// can't. The grader must have its host.
func (c *gradeCommand) setUpContainment(ctx context.Context) error {
	c.grader.IsOwnCode = c.isOwnCode()
	kind := c.containmentKind()
	if kind == sandbox.None {
		// With -contain=false, the code is somebody else's.
		c.grader.Containment.KeepsEnvironment = !c.containment.isSet
		return nil
	}
	if kind == sandbox.OwnUser && c.policy.secretWasArgument {
		// We have erased the secret from our own command line, but can't from that of our parent.
		return errors.New("-contain=user: every user can read a command line, " +
			"so pass the secret on standard input: -seed - <FILE")
	}
	private, err := c.privatePaths(ctx)
	if err != nil {
		return err
	}

	c.grader.Containment = sandbox.Policy{Kind: kind, Private: private}
	err = c.grader.Containment.Prepare(c.grader.Scratch)
	if err == nil {
		return nil
	}
	if kind == sandbox.OwnUser {
		return fmt.Errorf("-contain=user: %w", err)
	}
	return fmt.Errorf("can't contain other people's code: %w.\n"+
		"main/docs/grading.md has a recipe for Docker, which also works on macOS and Windows.\n"+
		"If you trust the code, -contain=false runs it with your rights", err)
}

// privatePaths returns the paths that hold submissions, grades, the roster or our solutions, as
// source or compiled.
func (c *gradeCommand) privatePaths(ctx context.Context) ([]string, error) {
	goCaches, err := c.grader.Tool.Output(ctx, "env", "GOCACHE", "GOMODCACHE")
	if err != nil {
		return nil, err
	}
	executable, err := os.Executable()
	if err != nil {
		return nil, err
	}
	labCache, _ := gotool.CacheDir() // Without that folder, nothing is cached.

	paths := []string{c.classPath, c.codePath, c.grader.LibraryDir, executable, labCache}
	paths = append(paths, strings.Split(goCaches, "\n")...)
	return append(paths, c.grader.Outputs...), nil
}
