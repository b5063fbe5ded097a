// Command kvbuild compiles a student's Raft and key/value store into a real server, which "kv up
// -code" then runs.
//
//	go run ./main/lab/kvbuild REPOSITORY EXECUTABLE [TREE]
//
// REPOSITORY is the student's code, and EXECUTABLE is the output file. TREE is the source tree of
// this module, and defaults to the working directory.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"6.824/main/internal/goenv"
	"6.824/main/internal/interrupt"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

func main() {
	if err := run(interrupt.Context(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run parses the arguments, and builds the server.
func run(ctx context.Context, args []string) error {
	if len(args) < 2 || len(args) > 3 {
		return errors.New("usage: kvbuild REPOSITORY EXECUTABLE [TREE]")
	}
	tree := "."
	if len(args) == 3 {
		tree = args[2]
	}

	repo, err := course.OpenStore(args[0])
	if err != nil {
		return err
	}
	executable, err := filepath.Abs(args[1])
	if err != nil {
		return err
	}
	libraryRoot, err := filepath.Abs(tree)
	if err != nil {
		return err
	}
	return build(ctx, repo, libraryRoot, executable)
}

// build generates a main package for the store in repo, and compiles it to executable. The build
// runs in a temporary directory, so both paths must be absolute.
func build(ctx context.Context, repo *course.Repo, libraryRoot, executable string) error {
	tool, err := gotool.Find()
	if err != nil {
		return err
	}
	buildDir, err := goenv.MkdirTemp("kvbuild-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(buildDir)
	tool = tool.InGeneratedModule(buildDir)

	// The course's support packages define types that the store uses. Each tester is a choice of
	// where these types come from: first this library, then the student's copy, which may have
	// additions. If no choice compiles, report the first error.
	var firstErr error
	for _, tester := range repo.StoreTesters() {
		library := course.Kit{ModulePath: suites.Module, Dir: libraryRoot, Tester: tester}
		overlay, err := repo.WriteServer(buildDir, library)
		if err != nil {
			return err
		}

		_, err = tool.Output(ctx, "build", "-overlay", overlay, "-o", executable, ".")
		if err == nil {
			return nil
		}
		if firstErr == nil {
			firstErr = err
		}
	}
	return rewritePaths(firstErr, buildDir, repo.String())
}

// rewritePaths makes the file names in a compiler error begin with repoDir. The compiler prints
// them relative to buildDir, which means nothing to the user.
func rewritePaths(compileErr error, buildDir, repoDir string) error {
	relative, err := filepath.Rel(buildDir, repoDir)
	if err != nil {
		return compileErr
	}
	return errors.New(strings.ReplaceAll(compileErr.Error(), "\n"+relative, "\n"+repoDir))
}
