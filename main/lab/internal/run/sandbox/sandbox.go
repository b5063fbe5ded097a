// Package sandbox keeps the test processes of a submission away from the teacher's files, secrets
// and network, and from other submissions.
package sandbox

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
)

// A Kind is a way to contain processes.
type Kind int

// The kinds of containment.
const (
	None       Kind = iota // Processes have our rights.
	Bubblewrap             // Each process gets its own namespaces.
	OwnUser                // Each submission runs as a user of its own. This needs root.
)

// A Policy says how the submissions of one run are contained.
type Policy struct {
	Kind Kind
	// Private lists files and folders that no submission may read. They need not exist.
	Private []string
	// KeepsEnvironment is for the user's own code, which may read their debugging variables.
	KeepsEnvironment bool
}

// Prepare returns an error if this machine can't enforce the policy. The folders of all boxes must
// lie directly in scratch, and all else in it must be closed to other users.
func (p Policy) Prepare(scratch string) error {
	switch p.Kind {
	case Bubblewrap:
		return p.checkBubblewrap()
	case OwnUser:
		return p.prepareOwnUser(scratch)
	}
	return nil
}

// existingPrivate returns the private files and folders that exist, with absolute, real paths.
func (p Policy) existingPrivate() []string {
	var paths []string
	for _, path := range p.Private {
		absolute, err := filepath.Abs(path)
		if err != nil || path == "" {
			continue
		}
		resolved, _ := filepath.EvalSymlinks(absolute) // After an error, Stat fails too.
		if info, err := os.Stat(resolved); err == nil && (info.IsDir() || info.Mode().IsRegular()) {
			paths = append(paths, resolved)
		}
	}
	return paths
}

// A Box runs the processes of one submission. They can read the box's folder, but write only to
// the submission's own files, the folder for results, their traces and temporary files.
type Box struct {
	policy   Policy
	dir      string
	writable []string // folders in dir
	userID   int      // set only for [OwnUser]

	mu      sync.Mutex
	entered int // number of running calls of [Box.Use]
}

// NewBox returns a box for the folder dir, in which the folder files has the submission's own
// files. The caller must close it.
func (p Policy) NewBox(dir, files string) (*Box, error) {
	box := &Box{policy: p, dir: dir, writable: []string{files}}
	err := os.Mkdir(box.ResultDir(), 0o755)
	if err == nil && p.Kind == OwnUser {
		box.userID, err = unusedUserID()
	}
	return box, err
}

// Contains reports whether the box restricts what its processes can do. A nil box does not.
func (b *Box) Contains() bool { return b != nil && b.policy.Kind != None }

// ResultDir returns the folder for files that we create, and to which a process writes.
func (b *Box) ResultDir() string { return filepath.Join(b.dir, "results") }

// KeepsEnvironment reports whether processes inherit our environment, as they do without a box.
func (b *Box) KeepsEnvironment() bool { return b == nil || b.policy.KeepsEnvironment }

// Environ returns the whole environment of a process that does not inherit ours.
func (b *Box) Environ() []string {
	temp := "/tmp"
	if !b.Contains() {
		temp = os.TempDir()
	}
	// Windows reads TMP in place of TMPDIR.
	return []string{"PATH=/usr/bin:/bin", "USER=student", "HOME=" + temp, "TMPDIR=" + temp,
		"TMP=" + temp}
}

// Use calls run, which starts processes in the box and waits for them. They may write to traceDir,
// if that lies in the box's folder. Once all calls have returned, nothing of the submission runs,
// and we can safely open the files that it has written. The box may be nil.
func (b *Box) Use(traceDir string, run func() error) error {
	if !b.Contains() {
		return run()
	}
	if err := b.enter(traceDir); err != nil {
		return err
	}
	runErr := run()
	return cmp.Or(b.leave(), runErr)
}

func (b *Box) enter(traceDir string) error {
	b.mu.Lock()
	defer b.mu.Unlock()

	if isWithin(b.dir, traceDir) && !slices.Contains(b.writable, traceDir) {
		if err := os.MkdirAll(traceDir, 0o755); err != nil {
			return err
		}
		b.writable = append(b.writable, traceDir)
	}
	if b.entered == 0 && b.policy.Kind == OwnUser {
		if err := b.shareFiles(); err != nil {
			return err
		}
	}
	b.entered++
	return nil
}

func (b *Box) leave() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.entered--
	if b.entered > 0 {
		return nil
	}

	var errs []error
	if b.policy.Kind == OwnUser { // Bubblewrap ends the remaining processes by itself.
		errs = append(errs, killProcessesOf(b.userID))
	}
	for _, dir := range append([]string{b.ResultDir()}, b.writable...) {
		errs = append(errs, reclaim(dir))
	}
	return errors.Join(errs...)
}

// Confine changes cmd so that it runs in the box. It must be started within [Box.Use]. executable
// is the program that cmd runs in the end, which it may start through a shell.
func (b *Box) Confine(cmd *exec.Cmd, executable string) {
	if !b.Contains() {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.policy.Kind == Bubblewrap {
		wrap(cmd, bubblewrap, b.bubblewrapOptions(cmd.Dir, executable)...)
		return
	}
	runAs(cmd, b.userID)
	cmd.Err = errors.Join(cmd.Err, b.shareResultFiles())
}

// Close removes the temporary files that the box's processes have left outside of its folder.
func (b *Box) Close() {
	if b.policy.Kind == OwnUser {
		removeTemporaryFilesOf(b.userID)
	}
}

// wrap changes cmd so that it is started by program, which gets the given options first.
func wrap(cmd *exec.Cmd, program string, options ...string) {
	cmd.Args = slices.Concat([]string{program}, options, []string{"--"}, cmd.Args)
	cmd.Path, cmd.Err = exec.LookPath(program)
}

// isWithin reports whether the absolute path is dir or lies below it.
func isWithin(dir, path string) bool {
	relative, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(relative)
}
