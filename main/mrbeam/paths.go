package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"6.824/main/internal/mrinput"
)

// remote reports whether a path is a URL, and so accessible only through Beam.
func remote(path string) bool { return strings.Contains(path, "://") }

// isPlugin reports whether a value of APP is the path of a plugin.
func isPlugin(app string) bool { return filepath.Ext(app) == ".so" }

// perProcess matches the paths that name another file in each process.
var perProcess = regexp.MustCompile(`^/(dev/stdin$|dev/fd/|proc/self/)`)

// baseDir returns the directory against which workers resolve relative paths. It is empty if they
// run in this process. It is an error if one of the inputs would mean another file to them.
func (e engine) baseDir(inputs []string) (string, error) {
	if e.environment == loopback {
		return "", nil
	}
	for _, input := range inputs {
		if perProcess.MatchString(input) {
			return "", fmt.Errorf("workers in other processes can't read %s", input)
		}
	}
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	// After a symbolic link, filepath.Join would give ".." another meaning than the system does.
	return filepath.EvalSymlinks(dir)
}

// resolve returns what a clean path means in the directory base.
func resolve(base, path string) string {
	if remote(path) || filepath.VolumeName(path) != "" || os.IsPathSeparator(path[0]) {
		return path
	}
	return filepath.Join(base, path)
}

// resolveApp returns what a value of APP means in the directory base.
func resolveApp(base, app string) string {
	if !isPlugin(app) {
		return app
	}
	dir, name := filepath.Split(app)
	return resolve(base, filepath.Join(mrinput.Clean(dir), name))
}
