package here_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/here"
)

func tree(t *testing.T) string {
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		"kit/go.mod": "module 6.824", "kit/raft/a.go": "", "kit/labrpc/labtest/a.go": "",
		"kit/main/6.5840/go.mod": "module 6.5840\nrequire 6.824 v0.0.0",
		"kit/mine/go.mod":        "module mine\r\nrequire (\r\n\t6.824 v0.0.0\r\n)\r\n",
		"kit/mine/raft/a.go":     "package raft",
		"new/.git/HEAD":          "", "new/docs/a.md": "", "new/src/go.mod": "module 6.5840",
		"new/src/raft1/a.go": "", "new/src/tester1/a.go": "", "new/src/kvraft1/a.go": "",
		"new/src/kvraft1/rsm/a.go": "", "new/src/shardkv1/a.go": "",
		"new/src/shardkv1/shardgrp/a.go": "",
		"old/src/raft/a.go":              "", "old/src/shardmaster/a.go": "",
		"twice/.git/HEAD": "", "twice/lab2/raft/a.go": "", "twice/lab3/raft/a.go": "",
		"kit/2020/src/raft/a.go": "", "kit/2020/src/labrpc/a.go": "",
		"tool/go.mod": "module 6.5840\nrequire 6.824 v0.0.0", "tool/labrpc/a.go": "",
		"tool/raft1/a.go": "", "kit/mine/internal/mr/a.go": "package mr",
		"new/src/raft/a.go":   "package raft",
		"2014/src/paxos/a.go": "", "2014/src/main/a.go": "", "2015/src/paxos/a.go": "",
		"2015/src/shardkv/a.go": "", "tinykv/go.mod": "module tinykv", "tinykv/kv/a.go": "",
		"tinykv/raft/a.go": "package raft\nfunc NewRawNode() {}",
		"loose/raft.go":    "package raft", "stray/raft/a.go": "", "stray/notes/a.txt": "",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	root := t.TempDir()
	require.NoError(t, os.CopyFS(root, files))
	return root
}

func TestFind(t *testing.T) {
	root := tree(t)
	at := func(kind here.Kind, dir string) here.Project {
		return here.Project{Kind: kind, Root: filepath.Join(root, dir)}
	}
	for dir, want := range map[string]here.Project{
		".":                   {},
		"stray/notes":         {},
		"kit/raft":            at(here.Library, "kit"),
		"kit/main/6.5840":     at(here.Library, "kit/main/6.5840"),
		"kit/mine/raft":       at(here.UserModule, "kit/mine"),
		"new":                 at(here.CourseRepo, "new/src"),
		"kit/2020/src/raft":   at(here.CourseRepo, "kit/2020/src"),
		"tool/raft1":          at(here.CourseRepo, "tool"),
		"new/docs":            at(here.CourseRepo, "new/src"),
		"new/src/kvraft1/rsm": at(here.CourseRepo, "new/src"),
		"old/src/shardmaster": at(here.CourseRepo, "old/src"),
		"twice/lab3/raft":     at(here.CourseRepo, "twice/lab3"),
	} {
		got, err := here.Find(filepath.Join(root, dir))
		require.NoError(t, err, dir)
		require.Equal(t, want, got, dir)
	}
	for dir, want := range map[string]string{"twice": "several copies", "loose": "package raft"} {
		_, err := here.Find(filepath.Join(root, dir))
		require.ErrorContains(t, err, want)
	}
	for _, lab := range []string{"raft", "raft1", "mr"} {
		require.True(t, here.ImplementsLab(filepath.Join(root, "kit/mine"), lab), lab)
	}
	require.False(t, here.ImplementsLab(filepath.Join(root, "kit/mine"), "kvraft"))
}

func TestLabsWithoutASuiteAreRefused(t *testing.T) {
	root := tree(t)
	for dir, want := range map[string]string{
		"2014": "paxos", "2014/src": "paxos", "2014/src/paxos": "paxos", "2014/src/main": "paxos",
		"2015": "paxos", "2015/src/paxos": "paxos", "2015/src/shardkv": "paxos",
		"tinykv": "TinyKV", "tinykv/raft": "TinyKV", "tinykv/kv": "TinyKV",
	} {
		place, err := here.Find(filepath.Join(root, dir))
		if place.Kind == here.CourseRepo {
			_, err = course.Open(place.Root)
		}
		require.ErrorContains(t, err, "lab has no tests for", dir)
		require.ErrorContains(t, err, want, dir)
	}
}

func TestSecondCopyOfAPackage(t *testing.T) {
	src := filepath.Join(tree(t), "new/src")
	repo, err := course.Open(src)
	require.NoError(t, err)
	require.Equal(t, filepath.Join(src, "raft1"),
		repo.DirTestedInsteadOf(filepath.Join(src, "raft")))
	require.Empty(t, repo.DirTestedInsteadOf(filepath.Join(src, "raft1")))
}

func TestWhatIsMeant(t *testing.T) {
	root := tree(t)
	for _, c := range []struct{ dir, typed, meant string }{
		{"new/src/raft1", "", "raft"},
		{"new/src/raft1", ".", "raft"},
		{"new/src/raft1", "TestBackup3B", "raft/TestBackup3B"},
		{"new/src/raft1", "kvraft", "kvraft1"},
		{"new/src/raft1", "rsm", "rsm"},
		{"new/src/raft1", "../kvraft1/rsm", "rsm"},
		{"new/src/shardkv1/shardgrp", "", "shardkv1"},
		{"new/src", "", ""},
		{"new", "raft1/Snap*", "raft/Snap*"},
		{"old/src/shardmaster", "", "shardctrler"},
	} {
		dir := filepath.Join(root, c.dir)
		place, err := here.Find(dir)
		require.NoError(t, err)
		repo, err := course.Open(place.Root)
		require.NoError(t, err)
		require.Equal(t, c.meant, repo.ResolveArg(dir, c.typed, false), "%+v", c)
	}
}

func TestInLibrary(t *testing.T) {
	root := tree(t)
	for dir, want := range map[string]bool{"kit": true, "kit/raft": true, "kit/main/6.5840": true,
		"kit/mine": false, "kit/main/lab/testdata/2022/src": false, ".": false} {
		require.Equal(t, want, here.InLibrary(filepath.Join(root, dir)), dir)
	}
}
