// Package goenv decides which of the user's Go settings apply to the go commands that lab and kv
// run. The settings are those that the go command sees: the environment, and go env -w.
//
// What chooses or compiles code applies as it does to go test. What concerns the user's module
// applies only there. Flags that run tests or change the output never apply, and programs are
// built for this machine, in module mode.
package goenv

import (
	"cmp"
	"encoding/json"
	"go/build"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
)

// A Module says whose module a go command works in.
type Module int

// The kinds of modules.
const (
	Users   Module = iota // the user's, to which go.work, -mod and -modfile apply
	Ours                  // one that is built by its go.mod alone, such as this library
	Written               // a temporary one, whose go.mod the go command completes
)

// Settings are the user's Go settings.
type Settings struct {
	flags    []string // the words of GOFLAGS, as [kept] returns them
	platform []string // variables that undo a setting for cross-compiling
	dir      string   // to which the user's paths are relative
	tempDir  string   // GOTMPDIR
	context  func() build.Context
	overlay  func() (map[string]string, error)
}

// known has the results of [Read], by directory and environment.
var known sync.Map

// Read returns the settings. If the go command can't tell them, they are those of the environment,
// and the next go command reports what is wrong.
func Read() *Settings {
	dir, _ := os.Getwd() // without it, paths stay relative
	read, _ := known.LoadOrStore(dir+"\x00"+strings.Join(os.Environ(), "\x00"),
		sync.OnceValue(func() *Settings { return readIn(dir) }))
	return read.(func() *Settings)()
}

func readIn(dir string) *Settings {
	env := struct{ GOFLAGS, GOOS, GOARCH, GOHOSTOS, GOHOSTARCH, CC, GOTMPDIR string }{
		GOFLAGS: os.Getenv("GOFLAGS"), GOHOSTOS: runtime.GOOS, GOHOSTARCH: runtime.GOARCH}
	_ = json.Unmarshal(ask([]string{"GOWORK=off", "GOTOOLCHAIN=local"}, "env", "-json", "GOFLAGS",
		"GOOS", "GOARCH", "GOHOSTOS", "GOHOSTARCH", "CC", "GOTMPDIR"), &env)
	s := &Settings{flags: kept(env.GOFLAGS, dir), dir: dir}
	if env.GOTMPDIR != "" {
		s.tempDir = resolve(dir, env.GOTMPDIR)
	}
	if env.GOOS != env.GOHOSTOS || env.GOARCH != env.GOHOSTARCH &&
		(env.GOARCH != "386" || env.GOHOSTARCH != "amd64") { // which runs such programs, too
		s.platform = []string{"GOOS=" + env.GOHOSTOS, "GOARCH=" + env.GOHOSTARCH}
		if !slices.Contains([]string{"", "cc", "gcc", "clang"}, env.CC) { // a cross-compiler
			s.platform = append(s.platform, "CGO_ENABLED=0")
		}
	}
	s.context, s.overlay = sync.OnceValue(s.askContext), sync.OnceValues(s.readOverlay)
	return s
}

// ask returns the output of a go command that runs outside of any module, nil if it fails.
func ask(env []string, args ...string) []byte {
	cmd := exec.Command("go", args...)
	cmd.Dir = os.TempDir() // where the go command ignores a go.mod
	if _, err := os.Stat(cmd.Dir); err != nil {
		cmd.Dir = ""
	}
	cmd.Env = append(cmd.Environ(), env...)
	out, err := cmd.Output()
	if err != nil {
		return nil
	}
	return out
}

// Env returns the variables to append to the environment of a go command in a module. The last of
// them are more, in which GOOS asks for a program that runs elsewhere.
func (s *Settings) Env(m Module, more ...string) []string {
	elsewhere := slices.ContainsFunc(more,
		func(v string) bool { return strings.HasPrefix(v, "GOOS=") })
	flags := slices.DeleteFunc(slices.Clone(s.flags), func(flag string) bool {
		scope := scopes[nameOf(flag)]
		return scope == never || scope == usersModule && m != Users ||
			scope == thisMachine && elsewhere
	})
	// No program of ours needs a stamp, which fails in a repository that git distrusts. And an
	// empty GOFLAGS would let the go command fall back on go env -w.
	flags = append(flags, "-buildvcs=false")
	env := append([]string{"GO111MODULE=on"}, s.platform...)
	if m != Users {
		env = append(env, "GOWORK=off")
	}
	if m == Written {
		flags = append(flags, "-mod=mod")
	}
	return slices.Concat(env, []string{"GOFLAGS=" + join(flags)}, more)
}

// Context returns the rules by which the go command chooses files without -race. It includes the
// tags of GOFLAGS and GOEXPERIMENT, and CGO_ENABLED.
func (s *Settings) Context() build.Context { return s.context() }

func (s *Settings) askContext() build.Context {
	const format = `{{with context}}{{.GOOS}};{{.GOARCH}};{{.CgoEnabled}};` +
		`{{join .BuildTags " "}};{{join .ToolTags " "}};{{join .ReleaseTags " "}}{{end}}`
	c := build.Default
	facts := strings.Split(string(ask(s.Env(Ours), "list", "-race=false", "-f", format, "unsafe")),
		";")
	if len(facts) != 6 {
		return c
	}
	c.GOOS, c.GOARCH, c.CgoEnabled = facts[0], facts[1], facts[2] == "true"
	c.BuildTags, c.ToolTags = strings.Fields(facts[3]), strings.Fields(facts[4])
	// An older go command switches to a newer toolchain in our module.
	if releases := strings.Fields(facts[5]); len(releases) > len(c.ReleaseTags) {
		c.ReleaseTags = releases
	}
	return c
}

// MkdirTemp is [os.MkdirTemp] for programs that are built and run. As for go test, it is in
// GOTMPDIR if that is set: the usual directory may be mounted noexec.
func MkdirTemp(pattern string) (string, error) { return os.MkdirTemp(Read().tempDir, pattern) }

// WorkFile returns the go.work that GOWORK names: "off" for none, "" for the nearest.
func (s *Settings) WorkFile() string {
	if work := cmp.Or(os.Getenv("GOWORK"), "auto"); work != "auto" { // go env -w can't set it
		return work
	}
	return ""
}
