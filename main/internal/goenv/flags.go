package goenv

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A scope says to which go commands a flag of GOFLAGS is passed.
type scope int

const (
	always      scope = iota
	usersModule       // only in the user's module
	thisMachine       // only for programs that run here
	never             // the caller applies it: see [Settings.Overlay]
)

// scopes has the flags that decide what is built. The others run tests, measure coverage, which
// ignores overlays, or change the output, as -json does that of go env and go list.
var scopes = map[string]scope{
	"tags": always, "gcflags": always, "ldflags": always, "asmflags": always, "pgo": always,
	"trimpath": always, "toolexec": always, "p": always, "modcacherw": always,
	"installsuffix": always, "compiler": always, "gccgoflags": always,
	"mod": usersModule, "modfile": usersModule,
	"race": thisMachine, "msan": thisMachine, "asan": thisMachine, "buildmode": thisMachine,
	"linkshared": thisMachine, "pkgdir": thisMachine,
	"overlay": never,
}

// word matches a word of GOFLAGS. Quotes count only around a whole word, and have no escapes.
var word = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

// kept returns the words of GOFLAGS that are in scopes, with absolute paths. It also keeps words
// that are no flags, which the go command then refuses.
func kept(goflags, dir string) (flags []string) {
	for _, m := range word.FindAllStringSubmatch(goflags, -1) {
		flag := m[1] + m[2] + m[3]
		name := nameOf(flag)
		if _, ok := scopes[name]; !ok && strings.HasPrefix(flag, "-") {
			continue
		}
		if _, path, _ := strings.Cut(flag, "="); path != "" && (name == "modfile" ||
			name == "overlay" || name == "pgo" && path != "auto" && path != "off") {
			flag = "-" + name + "=" + resolve(dir, path)
		}
		flags = append(flags, flag)
	}
	return flags
}

func nameOf(flag string) string {
	name, _, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
	return name
}

// resolve returns a path as seen from dir. It keeps "", with which an overlay deletes a file.
func resolve(dir, path string) string {
	switch {
	case path == "":
		return ""
	case filepath.IsAbs(path):
		return filepath.Clean(path)
	}
	return filepath.Join(dir, path)
}

// join returns flags as a value of GOFLAGS.
func join(flags []string) string {
	quoted := slices.Clone(flags)
	for i, flag := range flags {
		switch {
		case !strings.ContainsAny(flag, " \t\r\n"):
		case strings.Contains(flag, "'"):
			quoted[i] = `"` + flag + `"`
		default:
			quoted[i] = "'" + flag + "'"
		}
	}
	return strings.Join(quoted, " ")
}

// Flag returns the last value that GOFLAGS gives a build flag, "" if it has none.
func (s *Settings) Flag(name string) string {
	for _, flag := range slices.Backward(s.flags) {
		if _, value, has := strings.Cut(flag, "="); nameOf(flag) == name && has {
			return value
		} else if nameOf(flag) == name {
			return "true"
		}
	}
	return ""
}

// Race reports whether GOFLAGS turns on the race detector.
func (s *Settings) Race() bool {
	race, _ := strconv.ParseBool(s.Flag("race")) // the go command refuses other values
	return race
}

// Overlay returns the files that the -overlay of GOFLAGS puts in the places of others, by absolute
// paths. A go command takes only one overlay, so callers add their own files to the result.
func (s *Settings) Overlay() (map[string]string, error) {
	replace, err := s.overlay()
	return maps.Clone(replace), err
}

func (s *Settings) readOverlay() (map[string]string, error) {
	replace, err := ReadOverlay(s.Flag("overlay"), s.dir)
	if err != nil {
		err = fmt.Errorf("the -overlay of GOFLAGS: %w", err)
	}
	return replace, err
}

// ReadOverlay reads a file for -overlay as a go command in dir does. The file "" replaces nothing.
func ReadOverlay(file, dir string) (map[string]string, error) {
	replace := map[string]string{}
	if file == "" {
		return replace, nil
	}
	text, err := os.ReadFile(resolve(dir, file))
	if err != nil {
		return replace, err
	}
	var read struct{ Replace map[string]string }
	if err := json.Unmarshal(text, &read); err != nil {
		return replace, fmt.Errorf("%s: %w", file, err)
	}
	for from, to := range read.Replace {
		replace[resolve(dir, from)] = resolve(dir, to)
	}
	return replace, nil
}
