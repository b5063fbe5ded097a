package workspace

import (
	"context"
	"errors"
	"path/filepath"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// The playground is a web page that runs a Raft cluster interactively. This file prepares a
// student's Raft for it.

// BuildPlayground builds the playground's program around the Raft in codeDir, and returns the path
// of the binary. env contains additional environment variables for the go command, such as GOOS.
func (ws *Workspace) BuildPlayground(ctx context.Context, codeDir string, env ...string) (
	string, error) {
	repo, err := openRaftRepo(codeDir)
	if err != nil {
		return "", codeFlagError(codeDir, err)
	}

	moduleDir := ws.generatedModuleDir()
	generator := moduleGenerator{
		repo:    repo,
		testers: repo.Testers("raft"),
		generate: func(kit course.Kit) (*course.GeneratedTest, error) {
			kit.ForPlayground = true
			return repo.Write(moduleDir, kit, "raft")
		},
	}

	// The program is a test binary, built in the same way as for "lab run".
	binaryPath := filepath.Join(ws.Scratch, "own.test")
	tool := ws.Tool.InGeneratedModule(moduleDir, env...)
	_, err = ws.generateAndBuild(ctx, generator, func(test *course.GeneratedTest) error {
		opt := gotool.BuildOptions{Overlay: test.Overlay, UseCache: true}
		opt = ws.completeOptions(suites.Suite{Name: "raft"}, opt)
		return tool.BuildTest(ctx, test.ImportPath, binaryPath, opt)
	})
	if err != nil {
		return "", codeFlagError(codeDir, err)
	}
	return binaryPath, nil
}

// ReadRaftSources returns the source files of the Raft in codeDir, keyed by path, so that the
// playground can show lines from them.
func ReadRaftSources(codeDir string) (map[string]string, error) {
	repo, err := openRaftRepo(codeDir)
	if err != nil {
		return nil, err
	}
	return repo.ReadSources("raft")
}

// openRaftRepo opens codeDir, which is either a course repository or a standalone module whose
// root package is a Raft.
func openRaftRepo(codeDir string) (*course.Repo, error) {
	repo, err := course.Open(codeDir)
	isStandalone := errors.Is(err, course.ErrNoRepo) && course.IsStandaloneModule(codeDir, "raft")
	if !isStandalone {
		return repo, err
	}

	dir, err := filepath.Abs(codeDir)
	if err != nil {
		return nil, err
	}
	return course.OpenModule(dir, dir, "raft")
}
