package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
)

// precompiledPackages lists the packages imported by the MapReduce and Raft tests. The tests of
// the other labs need few packages beyond these.
var precompiledPackages = []string{
	"./labrpc/labtest",
	"./labrpc/labtest/standin/...",
	"./raft/rafttest",
	"./mr/mrtest/lab1",
	"./mr/mrtest/standin/...",
}

// precompile fills Go's build cache with the simulator and the test suites, so that the first "lab
// run" has to compile little more than the user's code. labPath is the installed executable.
func precompile(ctx context.Context, labPath string) error {
	var status gotool.Progress
	stop := showProgress("compiling the simulator", &status)
	defer stop()

	// A package's directory is part of its key in the build cache. So compile the copy of the
	// sources that the installed lab will use, not the checkout.
	root, err := unpackSources(ctx, labPath)
	if err != nil {
		return err
	}
	tool, err := gotool.Find()
	if err != nil {
		return err
	}

	// A handout for students contains only one lab, so some packages may not exist.
	var patterns []string
	for _, pattern := range precompiledPackages {
		if home.IsDir(filepath.Join(root, strings.TrimSuffix(pattern, "..."))) {
			patterns = append(patterns, pattern)
		}
	}
	return tool.InIsolatedModule(root).WithProgress(&status).Precompile(ctx, patterns...)
}

// unpackSources makes the executable at labPath unpack its embedded sources, and returns their
// directory.
func unpackSources(ctx context.Context, labPath string) (string, error) {
	cmd := exec.CommandContext(ctx, labPath, "version", "-source")
	cmd.Stderr = os.Stderr
	output, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("lab version: %w", err)
	}
	return strings.TrimRight(string(output), "\r\n"), nil
}
