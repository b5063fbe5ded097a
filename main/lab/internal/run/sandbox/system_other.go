//go:build !linux

package sandbox

import (
	"errors"
	"io/fs"
	"os/exec"
)

// Only Linux can contain a process. Elsewhere, [Policy.Prepare] accepts only [None].

func runAs(cmd *exec.Cmd, _ int) { cmd.Err = errors.ErrUnsupported }

func isOwnedBy(fs.FileInfo, int) bool { return false }

func isHardLink(fs.FileInfo) bool { return false }

func closeMemory() error { return nil }
