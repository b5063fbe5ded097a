package sandbox

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

const bubblewrap = "bwrap"

// systemPaths are what a process in bubblewrap sees of the system: its programs and libraries, and
// the files by which the standard library finds localhost and the time zone.
var systemPaths = []string{
	"/usr", "/bin", "/lib", "/lib64", "/etc/ld.so.cache", "/etc/alternatives", "/etc/hosts",
	"/etc/localtime",
}

// temporaryDirs are the folders to which every user may write. The course's MapReduce has its
// socket in /var/tmp.
var temporaryDirs = []string{"/tmp", "/var/tmp", "/dev/shm"}

// checkBubblewrap runs an empty command in bubblewrap.
func (p Policy) checkBubblewrap() error {
	probe := exec.Command("/bin/sh", "-c", ":")
	wrap(probe, bubblewrap, p.systemOptions(probe.Path)...)
	if probe.Err != nil {
		return fmt.Errorf("install bubblewrap, the Linux program %s", bubblewrap)
	}
	if output, err := probe.CombinedOutput(); err != nil {
		return fmt.Errorf("bubblewrap fails here; allow it to make user namespaces (%v: %s)",
			err, strings.TrimSpace(string(output)))
	}
	return nil
}

// systemOptions returns the options for a process that has no network, sees no other processes,
// and has only the system's files and empty temporary folders.
func (p Policy) systemOptions(executable string) []string {
	// A process of root would keep its capabilities, and could make its mounts writable.
	options := []string{
		"--unshare-all", "--cap-drop", "ALL", "--die-with-parent", "--new-session",
		"--dev", "/dev",
	}
	// A suite closes its memory by giving the files in /proc to root. So root gets only the link
	// that os.Executable reads.
	if os.Geteuid() == 0 {
		options = append(options, "--symlink", executable, "/proc/self/exe")
	} else {
		options = append(options, "--proc", "/proc")
	}
	for _, dir := range temporaryDirs {
		options = append(options, "--tmpfs", dir)
	}
	for _, path := range systemPaths {
		options = append(options, "--ro-bind-try", path, path)
	}

	// Cover what is private among the system's files, such as a lab in /usr/local/bin.
	for _, path := range p.existingPrivate() {
		if !slices.ContainsFunc(systemPaths, func(dir string) bool { return isWithin(dir, path) }) {
			continue
		}
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			options = append(options, "--tmpfs", path)
		} else {
			options = append(options, "--ro-bind", os.DevNull, path)
		}
	}
	return options
}

// bubblewrapOptions returns the options for a process of the box that starts in workDir.
func (b *Box) bubblewrapOptions(workDir, executable string) []string {
	options := append(b.policy.systemOptions(executable), "--ro-bind", b.dir, b.dir)
	for _, dir := range append([]string{b.ResultDir()}, b.writable...) {
		options = append(options, "--bind", dir, dir)
	}
	return append(options, "--chdir", workDir)
}
