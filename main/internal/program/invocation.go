package program

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"6.824/labrpc/labtest/shell"
)

// builtByGo matches the folders from which go run and go tool start a program: the work directory
// of a build, and the build cache.
var builtByGo = regexp.MustCompile(`/go-build\d+/b\d+/exe$|/[0-9a-f]{64}-d$`)

// Invocation returns what the user types in the current directory to start the running command,
// which is the one in main/name: its name, its path, or a go command.
func Invocation(name string) string { return invocation(name, os.Args[0]) }

func invocation(name, started string) string {
	switch {
	case strings.HasSuffix(strings.TrimSuffix(started, ".exe"), ".test"):
		return name
	case !builtByGo.MatchString(filepath.ToSlash(filepath.Dir(started))):
		return shell.Path(started)
	}
	if _, err := os.Stat(filepath.Join("main", name, "main.go")); err == nil {
		return "go run ./main/" + name
	}
	pkg := "6.824/main/" + name
	if mod, _ := os.ReadFile("go.mod"); strings.Contains(string(mod), pkg) {
		return "go tool " + name
	}
	return "go run " + pkg
}
