//go:build unix

package main

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
)

// A clone is a repository whose steps note their names in the file ran, which git ignores.
type clone struct {
	t    *testing.T
	root string
	out  bytes.Buffer
}

func newClone(t *testing.T) *clone {
	c := &clone{t: t, root: t.TempDir()}
	c.sh("git init -q && printf 'ran\\nmended\\n.checks\\n' >.gitignore")
	c.commit("2026-01-01", "old/file")
	return c
}

func (c *clone) sh(script string) {
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = c.root
	out, err := cmd.CombinedOutput()
	require.NoError(c.t, err, "%s", out)
}

func (c *clone) commit(day, file string) {
	c.sh("mkdir -p " + filepath.Dir(file) + "; echo " + day + " >" + file + "; git add .\n" +
		"GIT_COMMITTER_DATE=" + day + "T12:00:00Z git -c user.name=test " +
		"-c user.email=test@example.com -c commit.gpgsign=false commit -qm test")
}

// check calls f with a new runner. It returns the steps that have run, and whether one has failed.
func (c *clone) check(f func(*runner) error) (ran string, failed bool) {
	c.sh(": >ran")
	c.out.Reset()
	r := &runner{root: c.root, out: screen.Plain(&c.out)}
	require.NoError(c.t, f(r))
	text, err := os.ReadFile(filepath.Join(c.root, "ran"))
	require.NoError(c.t, err)
	return strings.Join(strings.Fields(string(text)), " "), r.failed()
}

func noting(name string, seconds int, inputs ...string) step {
	return command(name, seconds, "echo "+name+" >>ran", inputs...)
}

// inTurn is make full with one step at a time.
func inTurn(ctx context.Context, r *runner, steps []step, names ...string) error {
	return r.full(ctx, steps, append([]string{"-jobs=1"}, names...))
}

func TestFullRunsTwoStepsAtATime(t *testing.T) {
	c := newClone(t)
	c.sh("mkfifo mended") // which neither step gets past without the other
	steps := []step{command("a", 1, "expr 4000 + 1; echo a >mended"),
		command("b", 1, "expr 4000 + 2; cat mended >>ran; false")}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ran, failed := c.check(func(r *runner) error { return r.full(ctx, steps, nil) })
	require.Equal(t, "a", ran)
	require.True(t, failed)
	require.NotContains(t, c.out.String(), "4001")
	require.Contains(t, c.out.String(), "4002", "the output of a failed step is shown")
}

func TestFullLeavesOutAStepThatAnotherRepeats(t *testing.T) {
	c := newClone(t)
	steps := []step{noting("a", 1).within("b"), noting("b", 1)}
	ran, _ := c.check(func(r *runner) error { return inTurn(t.Context(), r, steps) })
	require.Equal(t, "b", ran)
	ran, _ = c.check(func(r *runner) error { return inTurn(t.Context(), r, steps, "a", "a") })
	require.Equal(t, "a", ran)
}

func TestFullGoesOnAfterAFailureAndResumes(t *testing.T) {
	c := newClone(t)
	t.Setenv("PKG", "./raft") // which no step may see
	steps := []step{noting("a", 1), command("b", 1, "echo b $PKG >>ran; cat mended"),
		command("c", 1, longTier+`sh -c 'echo c-$LAB_TIER >>ran'`)}
	full := func(args ...string) (string, bool) {
		return c.check(func(r *runner) error { return inTurn(t.Context(), r, steps, args...) })
	}
	ran, failed := full()
	require.Equal(t, "a b c-full", ran)
	require.True(t, failed)
	require.Regexp(t, `(?m)^b +FAIL +0:\d\d  echo b`, c.out.String())
	require.Contains(t, c.out.String(), "2 passed, 1 failed, 0 left")
	log, err := os.ReadFile(filepath.Join(c.root, stateDir, "b.log"))
	require.NoError(t, err)
	require.Contains(t, string(log), "mended")

	c.sh("touch mended")
	ran, failed = full()
	require.Equal(t, "b", ran)
	require.False(t, failed)
	require.Regexp(t, `(?m)^a +ok earlier `, c.out.String())

	c.sh("rm mended")
	ran, failed = full("b", "a")
	require.Equal(t, "b a", ran, "named steps always run")
	require.True(t, failed)
	ran, _ = full()
	require.Equal(t, "b", ran, "its failure counts, though it has passed before")

	for _, change := range []string{"echo x >old/file", "touch new", "rm old/file"} {
		c.sh(change)
		ran, _ = full()
		require.Equal(t, "b c-full a", ran, "%s: the latest pass comes last", change)
	}
	c.sh("echo { >.checks/progress.json")
	ran, _ = full()
	require.Equal(t, "a b c-full", ran)
	_, err = named(steps, []string{"d"})
	require.EqualError(t, err, `unknown step "d"; known: a, b, c`)
}

func TestPartsOfAStepRunEachTestOnce(t *testing.T) {
	c := newClone(t)
	code := `package p
		import ("os"; "testing")
		func note(t *testing.T) {
			ran, _ := os.ReadFile("ran")
			os.WriteFile("ran", append(ran, t.Name()+" "...), 0o666)
		}
		func TestA(t *testing.T) { note(t) }
		func TestB(t *testing.T) { t.Run("x", note); t.Run("y", note) }
		func TestC(t *testing.T) { note(t) }`
	require.NoError(t, os.WriteFile(filepath.Join(c.root, "p_test.go"), []byte(code), 0o666))
	c.sh(`echo 'module p' >go.mod; printf 'test:\n\tgo test -vet=off $(TESTFLAGS)\n' >Makefile`)
	steps := inParts([]step{noting("other", 1),
		command("tests", 3, "make test TESTFLAGS=-count=1").split("^TestC", "TestB/y")})
	ran, failed := c.check(func(r *runner) error {
		return inTurn(t.Context(), r, steps, "tests")
	})
	require.False(t, failed, c.out.String())
	require.Equal(t, "TestC TestB/y TestA TestB/x", ran)
}

// Go's test cache does not know which files the child processes of a test read.
func TestMakeTestSeesAChangeThatOnlyAChildProcessReads(t *testing.T) {
	c := newClone(t)
	code := `package p
		import ("os/exec"; "testing")
		func TestChild(t *testing.T) {
			if err := exec.Command("cat", "old/file").Run(); err != nil {
				t.Fatal(err)
			}
		}`
	require.NoError(t, os.WriteFile(filepath.Join(c.root, "p_test.go"), []byte(code), 0o666))
	makefile, err := os.ReadFile(filepath.Join(root, "Makefile"))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(c.root, "Makefile"), makefile, 0o666))
	c.sh("echo 'module p' >go.mod")
	steps := []step{command("test", 1, "make test")}
	full := func(r *runner) error { return inTurn(t.Context(), r, steps) }

	_, failed := c.check(full)
	require.False(t, failed, c.out.String())

	c.sh("rm old/file")
	_, failed = c.check(full)
	require.True(t, failed, c.out.String())
}

func TestStepIsSkippedUntilItsProgramIsThere(t *testing.T) {
	c := newClone(t)
	missing := errors.New("needs a program")
	steps := []step{noting("a", 1).needing(func() error { return missing })}
	full := func(r *runner) error { return inTurn(t.Context(), r, steps) }
	ran, failed := c.check(full)
	require.Empty(t, ran)
	require.False(t, failed)
	require.Contains(t, c.out.String(), "a: skipped: needs a program")
	require.Contains(t, c.out.String(), "0 passed, 0 failed, 0 left, 1 skipped")
	missing = nil
	ran, _ = c.check(full)
	require.Equal(t, "a", ran)
}

func TestInterruptedFullLeavesTheRest(t *testing.T) {
	c := newClone(t)
	ctx, cancel := context.WithCancel(t.Context())
	steps := []step{noting("a", 1), noting("b", 1), noting("c", 1)}
	steps[1].command = "(echo stop; sleep 3; echo orphan >>ran); true"
	ran, failed := c.check(func(r *runner) error {
		r.out = screen.Plain(writerFunc(func(p []byte) (int, error) {
			if string(p) == "stop\n" {
				cancel()
			}
			return c.out.Write(p)
		}))
		return inTurn(ctx, r, steps)
	})
	require.Equal(t, "a", ran)
	require.False(t, failed)
	require.Contains(t, c.out.String(), "1 passed, 0 failed, 2 left")

	steps[1] = noting("b", 1)
	ran, _ = c.check(func(r *runner) error { return inTurn(t.Context(), r, steps) })
	require.Equal(t, "b c", ran)
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func TestCIRunsTheGateThenWhatIsTouchedThenARotation(t *testing.T) {
	c := newClone(t)
	c.commit("2026-02-01", "a/file")
	c.commit("2026-03-01", "c/x/file")
	c.commit("2026-03-01", "d/x/TOUR.md")
	gate := []step{noting("gate", 60)}
	long := []step{noting("a", 1, "a"), noting("b", 1, "c/xy"), noting("c", 1, "c"),
		noting("huge", 3600, "c"), noting("tour", 1, "TOUR.md"), noting("large", 1000, "c")}
	ci := func(args ...string) (string, bool) {
		return c.check(func(r *runner) error { return r.ci(t.Context(), gate, long, args) })
	}
	ran, failed := ci()
	require.Equal(t, "gate c tour large a b", ran)
	require.False(t, failed)
	require.Regexp(t, `(?m)^huge +left +echo`, c.out.String())
	_, again, _ := strings.Cut(strings.Split(c.out.String(), "\n")[0], ".ci/run ")

	ran, _ = ci("-rotation", "5")
	require.Equal(t, "gate tour large b a c", ran, "after large, the rotation has its turn")
	ran, _ = ci("-budget", "1ns")
	require.Equal(t, "gate", ran)
	c.commit("2026-04-01", "other")
	ran, _ = ci(strings.Fields(again)...)
	require.Equal(t, "gate c tour large a b", ran, again)

	gate = []step{noting("lint-a", 1, "a"), noting("lint-other", 3600, "other"),
		noting("gate", 60)}
	long = long[:1]
	ran, _ = ci("-rotation", "0")
	require.Equal(t, "lint-other gate lint-a a", ran, "only what is touched is required")

	gate = []step{command("broken", 60, "false"), noting("gate", 60)}
	ran, failed = ci()
	require.Equal(t, "gate", ran)
	require.True(t, failed)
}
