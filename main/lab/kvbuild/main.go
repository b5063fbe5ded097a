// Command kvbuild builds the server that kv up -code runs, from a student's Raft and key/value
// store. TREE is the source tree of this module, by default the current directory:
//
//	go run ./main/lab/kvbuild REPOSITORY EXECUTABLE [TREE]
package main

import (
	"cmp"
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
	err := errors.New("usage: kvbuild REPOSITORY EXECUTABLE [TREE]")
	if args := append(os.Args[1:], "."); len(args) == 3 || len(args) == 4 {
		err = build(interrupt.Context(), args[0], args[1], args[2])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func build(ctx context.Context, code, out, tree string) error {
	repo, err := course.OpenStore(code)
	if err != nil {
		return err
	}
	root, err := filepath.Abs(tree)
	if err != nil {
		return err
	}
	if out, err = filepath.Abs(out); err != nil {
		return err
	}
	tool, err := gotool.Find()
	if err != nil {
		return err
	}
	dir, err := goenv.MkdirTemp("kvbuild-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	tool = tool.InWritten(dir)
	var first error
	for _, tester := range repo.StoreTesters() {
		overlay, err := repo.WriteServer(dir,
			course.Kit{Path: suites.Module, Dir: root, Tester: tester})
		if err != nil {
			return err
		}
		_, err = tool.Output(ctx, "build", "-overlay", overlay, "-o", out, ".")
		if err == nil {
			return nil
		}
		first = cmp.Or(first, err)
	}
	// The compiler names files relative to dir, which means nothing to the user.
	if rel, err := filepath.Rel(dir, repo.String()); err == nil {
		return errors.New(strings.ReplaceAll(first.Error(), "\n"+rel, "\n"+repo.String()))
	}
	return first
}
