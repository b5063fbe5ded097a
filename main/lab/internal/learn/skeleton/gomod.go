package skeleton

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"6.824/main/lab/internal/build/suites"
)

// generateGoMod returns the go.mod file of a student's module. The file repeats all requirements
// of our library in libraryDir, so that the go command does not have to look up any versions. It
// also declares the lab command as a tool, for "go tool lab". See [Requirements] for
// needs2025Labs.
func generateGoMod(lab, libraryDir string, needs2025Labs bool) ([]byte, error) {
	libraryMod, err := os.ReadFile(filepath.Join(libraryDir, "go.mod"))
	if err != nil {
		return nil, err
	}
	mod := string(libraryMod)
	mod = strings.Replace(mod, "module "+suites.Module, "module example.com/"+lab, 1)
	mod += Requirements(libraryDir, needs2025Labs)
	mod += "\ntool " + suites.Module + "/main/lab\n"
	return []byte(mod), nil
}

// Requirements returns the go.mod directives that make a module depend on our library in
// libraryDir. If needs2025Labs is set, they also add module 6.5840, which has the labs of 2025.
func Requirements(libraryDir string, needs2025Labs bool) string {
	directives := requireLocalModule(suites.Module, filepath.Clean(libraryDir))
	if needs2025Labs {
		directives += requireLocalModule(suites.NestedModule,
			filepath.Join(libraryDir, suites.NestedModuleDir))
	}
	return directives
}

// requireLocalModule returns the require and replace directives for the module in dir.
func requireLocalModule(modulePath, dir string) string {
	return fmt.Sprintf("\nrequire %s v0.0.0\n\nreplace %[1]s => %q\n",
		modulePath, filepath.ToSlash(dir))
}
