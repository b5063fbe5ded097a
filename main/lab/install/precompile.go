package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
)

// firstSuites are what the tests of the course's first two labs import. The other suites add few
// packages to them.
var firstSuites = []string{"./labrpc/labtest", "./labrpc/labtest/standin/...", "./raft/rafttest",
	"./mr/mrtest/lab1", "./mr/mrtest/standin/..."}

// precompile does the part of the first lab run that is the same for everybody's code. Go's cache
// knows a package by its directory, so it compiles the copy that the installed lab unpacks.
func precompile(ctx context.Context, lab string) error {
	var p gotool.Progress
	defer watch("compiling the simulator", &p)()
	cmd := exec.CommandContext(ctx, lab, "version", "-source")
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("lab version: %w", err)
	}
	root := strings.TrimRight(string(out), "\r\n")
	tool, err := gotool.Find()
	if err != nil {
		return err
	}
	missing := func(pattern string) bool { // a handout has only one lab
		return !home.IsDir(filepath.Join(root, strings.TrimSuffix(pattern, "...")))
	}
	return tool.InOurs(root).WithProgress(&p).Precompile(ctx,
		slices.DeleteFunc(slices.Clone(firstSuites), missing)...)
}
