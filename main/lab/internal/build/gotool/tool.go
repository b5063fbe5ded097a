// Package gotool runs the go command to list packages and to build test binaries.
package gotool

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"

	"6.824/main/internal/goenv"
)

// ErrNoToolchain is returned by [Find] if the go command is not installed.
var ErrNoToolchain = errors.New("no Go toolchain on PATH: " +
	"install Go from https://go.dev/dl and try again")

// A Tool is the go command, together with the directory and the settings with which to run it. The
// methods that configure a Tool return a modified copy.
type Tool struct {
	path       string       // the go executable
	dir        string       // the working directory, or "" for that of this process
	env        []string     // additional environment variables
	moduleKind goenv.Module // determines which of the user's Go settings apply in dir

	libraryRoot   string                  // set by [Tool.InLibrary]
	immutableRoot string                  // set by [Tool.WithImmutableRoot]
	progress      *Progress               // set by [Tool.WithProgress]
	modFileFor    func(dir string) string // set by [Tool.WithModFiles]

	untrustedDir, trustedDir string // set by [Tool.ConfinedTo]
}

// Find returns a tool for the go command on PATH.
func Find() (Tool, error) {
	path, err := exec.LookPath("go")
	if err != nil {
		return Tool{}, ErrNoToolchain
	}
	return Tool{path: path}, nil
}

// In returns a tool that runs in dir, with the additional environment variables env. All of the
// user's Go settings apply.
func (t Tool) In(dir string, env ...string) Tool {
	return t.inModule(goenv.Users, dir, env)
}

// InIsolatedModule is like [Tool.In], but ignores the user's go.work file and the flags -mod and
// -modfile in GOFLAGS. Use it for modules that don't belong to the user, such as this library.
func (t Tool) InIsolatedModule(dir string, env ...string) Tool {
	return t.inModule(goenv.Ours, dir, env)
}

// InGeneratedModule is like [Tool.InIsolatedModule], but for a generated temporary module. The go
// command may add missing requirements to the module's go.mod.
func (t Tool) InGeneratedModule(dir string, env ...string) Tool {
	return t.inModule(goenv.Written, dir, env)
}

func (t Tool) inModule(kind goenv.Module, dir string, env []string) Tool {
	t.moduleKind = kind
	t.dir = dir
	t.env = env
	return t
}

// InLibrary returns a tool that runs in root, the source tree of this library.
//
// A go.work file above root would not list the library. So unless root has its own go.work, the
// tool and all tools derived from it behave like [Tool.InIsolatedModule] whenever they run in or
// below root.
func (t Tool) InLibrary(root string) Tool {
	if _, err := os.Stat(filepath.Join(root, "go.work")); err != nil {
		t.libraryRoot = root
	}
	return t.In(root)
}

// WithModFiles returns a tool that calls modFileFor with its working directory before it lists or
// builds packages. If the result is not "", the go command uses that file in place of go.mod, and
// may update the file.
func (t Tool) WithModFiles(modFileFor func(dir string) string) Tool {
	t.modFileFor = modFileFor
	return t
}

// IsWithin reports whether path is root or lies below it. It returns false if root is "".
func IsWithin(root, path string) bool {
	if root == "" {
		return false
	}
	rel, err := filepath.Rel(root, path)
	return err == nil && filepath.IsLocal(rel)
}
