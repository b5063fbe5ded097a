package workspace

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// openRaft opens a repository of the course, or a module whose root is a Raft, as from lab new.
func openRaft(code string) (*course.Repo, error) {
	repo, err := course.Open(code)
	if !errors.Is(err, course.ErrNoRepo) || !course.IsModule(code, "raft") {
		return repo, err
	}
	dir, err := filepath.Abs(code)
	if err != nil {
		return nil, err
	}
	return course.OpenModule(dir, dir, "raft")
}

// RaftTexts returns the files of the Raft in code, from which the page quotes.
func RaftTexts(code string) (map[string]string, error) {
	repo, err := openRaft(code)
	if err != nil {
		return nil, err
	}
	return repo.Texts("raft")
}

// OwnProgram builds the playground's program around the Raft in code, as lab run builds its test,
// and returns the program's path. env is added to the environment of the go command.
func (ws *Workspace) OwnProgram(ctx context.Context, code string, env ...string) (string, error) {
	repo, err := openRaft(code)
	if err != nil {
		return "", fmt.Errorf("-code %s: %w", code, err)
	}
	dir := filepath.Join(ws.Scratch, "code")
	program := filepath.Join(ws.Scratch, "own.test")
	write := func(kit course.Kit) (*course.Written, error) {
		kit.Playground = true
		return repo.Write(dir, kit, "raft")
	}
	build := func(ready *course.Written) error {
		opt := ws.options(suites.Suite{Name: "raft"},
			gotool.BuildOptions{Overlay: ready.Overlay, Cached: true})
		return ws.Tool.InWritten(dir, env...).BuildTest(ctx, ready.ImportPath, program, opt)
	}
	if _, err := ws.tryTesters(ctx, repo, repo.Testers("raft"), write, build); err != nil {
		return "", fmt.Errorf("-code %s: %w", code, err)
	}
	return program, nil
}
