//go:build unix

package main

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/learn/skeleton"
)

var (
	enabled     = flag.Bool("install", false, "run TestInstall, which compiles for minutes")
	allHandouts = flag.Bool("handouts", false, "try the handout of each lab")
)

// quickCompiles turns off optimization and debug information. Each way to install puts our sources
// at another path, where they miss the build cache, so compiling them is most of this test's cost.
const quickCompiles = "'-gcflags=6.824/...=-N -l -dwarf=false' " +
	"'-gcflags=6.5840/...=-N -l -dwarf=false'"

// withoutCompiler begins a script in which the go command refuses to build.
const withoutCompiler = `mkdir -p idle
	printf '#!/bin/sh\n[ $1 != build ] && exec "%s" "$@"\necho no compiler >&2; exit 1\n' \
		"$(command -v go)" >idle/go
	chmod +x idle/go && PATH="$TOP/idle:$PATH"
	`

// A user types commands in a directory.
type user struct {
	dir string
	env []string
}

func (u user) with(env ...string) user { return user{u.dir, slices.Concat(u.env, env)} }
func (u user) in(dir string) user      { return user{filepath.Join(u.dir, dir), u.env} }

// run runs a shell script, which must exit with status, and returns its output.
func (u user) run(t *testing.T, status int, script string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
	cmd.Dir = u.dir
	cmd.Env = append(cmd.Environ(), u.env...)
	out, err := cmd.CombinedOutput()
	require.Equal(t, status, cmd.ProcessState.ExitCode(), "%s: %v\n%s", script, err, out)
	return string(out)
}

// newUser returns a user in an empty folder with an awkward name, which $TOP names. The path is
// the same in each run, since the build cache goes by it.
func newUser(t *testing.T) user {
	source, err := filepath.Abs("../../..")
	require.NoError(t, err)
	top := filepath.Join(os.TempDir(), fmt.Sprintf("lab 实验 [%.4x]", sha256.Sum256([]byte(source))))
	require.NoError(t, os.RemoveAll(top))
	require.NoError(t, os.Mkdir(top, 0o700))
	t.Cleanup(func() { os.RemoveAll(top) })
	return user{top, []string{"TOP=" + top, "SOURCE=" + source, "LAB_CACHE=" + top + "/cache",
		"GOBIN=" + top + "/bin", "MAKEFLAGS=", "GOGC=400",
		"GOFLAGS=-modcacherw " + quickCompiles}}
}

// offline returns a user without a network, whose module cache is empty.
func (u user) offline(t *testing.T, bin string) user {
	u.run(t, 0, "rm -rf modules cache")
	return u.with("GOPROXY=off", "GOMODCACHE="+u.dir+"/modules",
		"PATH="+strings.Join([]string{filepath.Join(u.dir, bin), os.Getenv("PATH")}, ":"))
}

// In a handout, the installer runs before any dependency has been unpacked.
func TestInstallerNeedsNoOtherModule(t *testing.T) {
	user{dir: "."}.with("GOPROXY=off", "GOMODCACHE="+t.TempDir()).run(t, 0, "go list -deps .")
}

func TestInstall(t *testing.T) {
	if !*enabled {
		t.Skip("make check-install runs it")
	}
	u := newUser(t)
	u.run(t, 0, `mkdir origin
		(cd "$SOURCE" && git ls-files -zco --exclude-standard | tar -cf - --null -T -) |
			tar -xf - -C origin
		cd origin && git init -q && git add -f .
		git -c user.name=test -c user.email=test@example.com commit -qm test && git tag v0.1.0
		cd .. && rm -rf origin/* && git clone -q "file://$TOP/origin" clone`)
	clone := u.in("clone")
	clone.run(t, 0, `make install
		GOBIN="$TOP/plain" go install ./main/lab
		../bin/lab new kvsrv ../early`)
	u.run(t, 0, withoutCompiler+"bin/lab play -build")
	require.Contains(t, u.run(t, 2, withoutCompiler+"bin/lab play ledger -build"), "no compiler")
	clone.run(t, 0, "make dist TARGETS=native TOURS=false DIST=../dist") // builds all playgrounds
	require.Empty(t, clone.run(t, 0, "git status --porcelain --ignored"))
	require.Contains(t, u.run(t, 0, "plain/lab list"), "kvsrv")
	u.run(t, 0, "rm -rf clone")
	require.Regexp(t, "^lab: .* is gone: run make install.*\n$", u.run(t, 2, "plain/lab list"))

	t.Run("make install", func(t *testing.T) {
		u := u.offline(t, "bin")
		tryCommands(t, u)
		require.Contains(t, u.in("early").run(t, 1, "go mod tidy && go test . -run /ReliablePut"),
			"seed=1 failed")
	})
	t.Run("archive", func(t *testing.T) {
		u.in("dist").run(t, 0, `sha256sum -c SHA256SUMS || shasum -a 256 -c SHA256SUMS
			tar -xzf 6.824-v0.1.0-*.tar.gz --strip-components 1
			test -s licenses/golang.org/x/sync/LICENSE
			test -s licenses/google.golang.org/grpc/LICENSE`)
		u := u.offline(t, "dist/bin")
		u.run(t, 0, withoutCompiler+"lab site -o public && diff -r public dist/site")
		tryCommands(t, u)
	})
	t.Run("library", func(t *testing.T) { tryLibrary(t, u.offline(t, "bin")) })
	for _, lab := range skeleton.Labs() {
		if lab == "kvsrv" || *allHandouts {
			t.Run("handout of "+lab, func(t *testing.T) { tryHandout(t, u, lab) })
		}
	}
}

var againLine = regexp.MustCompile(`(?m)^ +again +(.*)$`)

func tryCommands(t *testing.T, u user) {
	for _, name := range []string{"lab", "agreement", "mr", "mrcoordinator", "mrsequential",
		"mrworker", "pow", "kv"} {
		require.Contains(t, u.run(t, 0, name+" -version"), name+" v0.1.0 go1.")
	}
	u.run(t, 0, "lab list & lab list; wait $!") // both unpack
	require.Contains(t, u.run(t, 0, "lab run 'kvsrv/ReliablePut*' -seed 1"), "ok: 1 seed")
	require.Contains(t, u.run(t, 0, `rm -rf 课程 "my lab" kvsrv.html
		cp -R "$SOURCE/main/lab/internal/build/course/testdata/2024" 课程
		lab run 'kvsrv/Basic*' -seed 1 -code 课程`), "ok: 1 seed")
	require.Contains(t, u.run(t, 0, "lab new kvsrv 'my lab'"), "cd 'my lab'")
	failure := u.run(t, 1, "lab run './my lab/ReliablePut*' -seed 1 -shrink")
	again := againLine.FindAllStringSubmatch(failure, -1)
	require.NotEmpty(t, again, failure)
	for _, command := range again {
		require.Contains(t, u.run(t, 1, command[1]), "FAIL")
	}
	require.Regexp(t, someGrade, u.run(t, 0, "lab grade 'my lab' || test $? = 1"))
	tryOverlays(t, u, "lab")
}

// someGrade matches the row of a part whose tests have run.
const someGrade = `(?m)^\S+ +[\d.]+ +\d+ +\d+/[1-9]\d* +[1-9]`

// tryOverlays runs the commands that build a changed copy of a reference.
func tryOverlays(t *testing.T, u user, lab string) {
	u.run(t, 0, lab+" tour kvsrv && grep -q 'shows a solution' kvsrv.html")
	require.Contains(t, u.run(t, 0, lab+" mutants kvsrv -run any-version"), "killed")
}

// tryLibrary lets the go command download the module. Git reads the made-up host from a folder.
func tryLibrary(t *testing.T, u user) {
	u.run(t, 0, "lab version -source && mkdir library") // for the dependencies
	// The go command caches the imports of a download by its path, so other files need another.
	tree := u.run(t, 0, "git -C origin log -1 --format=%t")
	repo := "git.invalid/Our/labs-" + strings.TrimSpace(tree)
	redirect := "url.file://" + u.dir + "/origin.insteadOf"
	u = u.in("library").with("GOPRIVATE=git.invalid", "GOSUMDB=off", "GIT_CONFIG_COUNT=2",
		"GIT_CONFIG_KEY_0="+redirect, "GIT_CONFIG_VALUE_0=https://"+repo,
		"GIT_CONFIG_KEY_1="+redirect, "GIT_CONFIG_VALUE_1=https://"+repo+".git",
		"GIT_ALLOW_PROTOCOL=file", "GOINSECURE=git.invalid", "REPO="+repo)
	u.run(t, 0, `go mod init my
		go mod edit -require=6.824@v0.0.0 -replace=6.824=$REPO.git@v0.1.0 \
			-tool=6.824/main/lab
		go mod tidy`)
	require.Contains(t, u.run(t, 0, "go tool lab version"), "lab v0.1.0 ")
	require.Contains(t, u.run(t, 0, "go tool lab list kvsrv"), "TestReliablePut")
	u.run(t, 0, "rm -rf ../origin") // once downloaded, it is not needed again
	tryOverlays(t, u, "go tool lab")
}

func tryHandout(t *testing.T, u user, lab string) {
	u.run(t, 0, "rm -rf kit && bin/lab handout "+lab+" written && mv written kit")
	u = u.offline(t, "kit/bin").with("GOBIN=" + u.dir + "/kit/bin").in("kit")
	u.run(t, 0, "go -C 6.824 run ./main/lab/install")
	u.run(t, 0, `diff -r 6.824 "$(lab version -source)"`) // it carries nothing else
	u.run(t, 0, "test ! -e 6.824/main/kv -a ! -e 6.824/main/internal/kvhost -a ! -e bin/kv")
	u.run(t, 0, `git -C work init -q && git -C work add .
		git -C work -c user.name=test -c user.email=test@example.com commit -qm test
		git clone -q -c core.autocrlf=true work clone && rm -rf work 6.824`)
	u = u.in("clone")
	require.Contains(t, u.run(t, 2, "lab tour "+lab), "this is the handout of "+lab)
	// go tool builds in the same folder for all handouts, which lets them share the build cache.
	grade := func() string { return u.run(t, 0, "go tool lab grade . -hints 1 || test $? = 1") }
	begun := grade()
	require.Regexp(t, someGrade, begun)
	if lab == "kvsrv" {
		require.Contains(t, begun, "broke ")
		u.run(t, 0, `cd "$SOURCE/main/6.5840/kvsrv1" && cp client.go server.go "$OLDPWD"`)
		require.Contains(t, u.run(t, 0, "lab run -seed 1"), "testing your code")
		steps := u.run(t, 0,
			`sed -n 's/^ *run: //p' .github/workflows/lab.yml | tr -d '\r' | sh -e`)
		require.Regexp(t, `(?s)testing your code.*\nok: .*all +100 +100`, steps)
	}
}
