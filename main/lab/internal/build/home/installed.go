package home

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"6.824/main/lab/internal/build/gotool"
)

// SourceID returns the hash of the sources that this lab carries, "" unless make install or make
// dist has built it.
func SourceID() string { return archiveID }

// Beside returns a path relative to the folder of lab's executable, "" if that is unknown.
func Beside(name string) string {
	lab, err := os.Executable()
	if err == nil {
		lab, err = filepath.EvalSymlinks(lab)
	}
	if err != nil {
		return ""
	}
	return filepath.Join(filepath.Dir(lab), name)
}

// Installed returns the path of a command that was installed together with this lab, from the same
// sources. It returns "" if there is none.
func Installed(ctx context.Context, tool gotool.Tool, name string) string {
	if archiveID == "" {
		return ""
	}
	path := Beside(name)
	if _, err := os.Stat(path); err != nil {
		path += ".exe"
	}
	// Go records the linker's flags in an executable, and package bundle passes the hash there.
	// With -trimpath it does not, but an archive has the recorded pages and needs no command.
	if info, _ := tool.Output(ctx, "version", "-m", path); !strings.Contains(info, archiveID) {
		return ""
	}
	return path
}
