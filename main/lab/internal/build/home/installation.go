package home

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"6.824/main/lab/internal/build/gotool"
)

// SourceID returns the hash of the sources embedded in this program. It is "" unless the program
// was built by "make install" or "make dist".
func SourceID() string { return archiveID }

// NextToExecutable resolves name relative to the directory of the running executable. It returns
// "" if that directory is unknown.
func NextToExecutable(name string) string {
	executable, err := os.Executable()
	if err != nil {
		return ""
	}
	executable, err = filepath.EvalSymlinks(executable)
	if err != nil {
		return ""
	}
	return filepath.Join(filepath.Dir(executable), name)
}

// FindInstalledCommand returns the path of the named command if the command is installed next to
// the running executable and was built from the same sources. Otherwise it returns "".
func FindInstalledCommand(ctx context.Context, tool gotool.Tool, name string) string {
	if archiveID == "" {
		return ""
	}
	path := NextToExecutable(name)
	if !exists(path) {
		path += ".exe"
	}

	// Package bundle passes the hash of the sources as a linker flag, and Go records linker flags
	// in the build information.
	//
	// Release builds use -trimpath, which omits the flags, so their commands are never found. That
	// is harmless: the commands are only needed to generate web pages, which a release already
	// includes.
	buildInfo, _ := tool.Output(ctx, "version", "-m", path) // empty if the command is missing
	if !strings.Contains(buildInfo, archiveID) {
		return ""
	}
	return path
}
