package grader

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

const usesUnsafe = `import "unsafe"; var _ unsafe.Pointer`

func TestCodeThatCouldForgeResultsIsLeftToTheTeacher(t *testing.T) {
	t.Setenv("GOPROXY", "off")
	c := newClassroom(t)
	c.submit("a", usesUnsafe)
	c.submit("b", `import _ "mine/util"`)
	c.write("b/util/util.go", "package util")
	c.write("b/util/util.s", "")
	c.submit("c", `import _ "golang.org/x/sys/cpu"`)

	// A common library is trusted only as its authors have published it.
	c.submit("d", `import _ "github.com/rs/xid"`)
	c.write("d/go.mod", "module mine\nreplace github.com/rs/xid => ./xid")
	c.write("d/xid/go.mod", "module github.com/rs/xid")
	c.write("d/xid/id.go", "package xid; "+usesUnsafe)
	c.submit("e", `import _ "golang.org/x/term"`)
	// A copy that can't be compared may still ask for the terminal, as logrus does.
	c.submit("f", `import _ "github.com/rs/xid"`)
	c.write("f/go.mod", "module mine\nreplace github.com/rs/xid => ./xid")
	c.write("f/xid/go.mod", "module github.com/rs/xid")
	c.write("f/xid/id.go", "package xid")
	c.write("f/xid/id_linux.go",
		`package xid; import "golang.org/x/sys/unix"; var _ = unix.IoctlGetTermios`)

	book := c.run()
	require.Empty(t, book.Missing)
	for i, want := range []string{"raft.go:2 uses unsafe.Pointer", "util.s uses machine code",
		"x/sys", "id.go:1 uses unsafe.Pointer"} {
		require.Contains(t, book.Reports[i].Problem, want)
		require.True(t, book.Reports[i].Refused)
	}
	for _, report := range book.Reports[4:] {
		require.True(t, report.HasFullMarks(), report.Problem)
	}
}

func TestSubmissionCannotReplaceTheLibrary(t *testing.T) {
	dir := t.TempDir()
	goMod := "module \"6.824 \"\nreplace \"6.824 v0.0.0\" => ./mine\n"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte(goMod), 0o644))
	a := attempt{submission: &submission{Grader: &newClassroom(t).Grader, scratch: dir}}
	rewritten, err := a.rewriteGoMod(dir)
	require.NoError(t, err)
	require.NotContains(t, string(rewritten), "module 6.824")
	require.NotContains(t, string(rewritten), "mine")
}

func TestOwnCodeIsGradedWhateverItUses(t *testing.T) {
	c := newClassroom(t)
	c.IsOwnCode = true
	c.submit("a", usesUnsafe)
	report := c.run().Reports[0]
	require.True(t, report.HasFullMarks())
	require.Len(t, report.Remarks, 1)
	require.Contains(t, report.Remarks[0], "raft.go:2 uses unsafe.Pointer")
	require.NotContains(t, report.Remarks[0], c.Scratch)
}
