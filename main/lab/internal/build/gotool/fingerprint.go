package gotool

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/build/cache"
)

// A fingerprint identifies the inputs of a test binary.
type fingerprint struct {
	key   cache.Key
	times [sha256.Size]byte // of the files, which reveal an edit that was undone
}

// errUnknownInputs means that a build reads files that go list does not name.
var errUnknownInputs = errors.New("not all inputs are known")

// fingerprint hashes what the go command gets: the toolchain, its settings, the flags, and the
// content of every file, including the standard library's and the overlay's. That is the code
// after all rewriting, so the key changes with whatever another lab does differently.
func (t Tool) fingerprint(ctx context.Context, pkg string, opt BuildOptions, flags []string) (
	fingerprint, error) {
	for _, name := range []string{"toolexec", "pgo", "pkgdir", "linkshared", "compiler"} {
		if goenv.Read().Flag(name) != "" {
			return fingerprint{}, errUnknownInputs
		}
	}
	over, err := t.readOverlay(opt.Overlay)
	if err != nil {
		return fingerprint{}, err
	}
	packages, err := opt.packages()
	if err == nil && over.importsBeyond(packages) {
		packages, err = t.lister(ctx, pkg, opt)()
	}
	if err != nil {
		return fingerprint{}, err
	}
	key := sha256.New()
	times := sha256.New()
	fmt.Fprintf(key, "test %q %q\n", pkg, flags)
	goroot, err := t.describeGo(ctx, key)
	if err != nil {
		return fingerprint{}, err
	}
	files := map[string]string{} // the files to read, by their stable paths
	for path, actual := range over.Replace {
		files[t.stable(path)] = actual
	}
	byPath := func(a, b dependency) int { return strings.Compare(a.ImportPath, b.ImportPath) }
	for _, p := range slices.SortedFunc(slices.Values(packages), byPath) {
		if p.Error != nil || (!p.Standard && len(p.CgoFiles)+len(p.SwigFiles)+
			len(p.SwigCXXFiles) > 0) { // C includes and links what it likes
			return fingerprint{}, errUnknownInputs
		}
		if p.Standard { // the list may be from before [linkTo]
			p.Dir = filepath.Join(goroot, "src", strings.Fields(p.ImportPath)[0])
		}
		t.describePackage(key, p)
		for _, name := range slices.Concat(p.GoFiles, p.CgoFiles, p.SFiles, p.HFiles, p.CFiles,
			p.SysoFiles, p.EmbedFiles) {
			// The generated main, which has an absolute path, follows from the test files.
			path := filepath.Join(p.Dir, name)
			if _, replaced := over.Replace[path]; !replaced && !filepath.IsAbs(name) {
				files[t.stable(path)] = path
			}
		}
	}
	buffer := make([]byte, 64<<10)
	for _, path := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(key, "file %q\n", path)
		if files[path] == "" {
			fmt.Fprintln(key, "deleted")
		} else if err := hashFile(files[path], key, times, buffer); err != nil {
			return fingerprint{}, err
		}
	}
	return fingerprint{cache.Key(key.Sum(nil)), [sha256.Size]byte(times.Sum(nil))}, nil
}

// hashFile writes a file's size and content to key, and its modification time to times.
func hashFile(name string, key, times io.Writer, buffer []byte) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	fmt.Fprintln(key, info.Size())
	fmt.Fprintln(times, info.ModTime().UnixNano())
	_, err = io.CopyBuffer(key, io.LimitReader(f, info.Size()), buffer)
	return err
}

// stable returns a path without the random name of a temporary module. That name may be out of
// date in a binary, but only for files that lab has generated: the copies of a user's files begin
// with a //line directive.
func (t Tool) stable(path string) string {
	if t.module == goenv.Written && within(t.dir, path) {
		return "\x00" + strings.TrimPrefix(path, t.dir)
	}
	return path
}

// describePackage writes what decides how a package's files are compiled and linked.
func (t Tool) describePackage(w io.Writer, p dependency) {
	fmt.Fprintf(w, "package %q %q %q\n", p.ImportPath, t.stable(p.Dir), p.DefaultGODEBUG)
	if m := p.Module; m != nil {
		fmt.Fprintf(w, "module %q %q %q\n", m.Path, m.Version, m.GoVersion)
		if m.Replace != nil { // the path of a vendored module's copy, from which reports quote
			fmt.Fprintf(w, "replace %q\n", *m.Replace)
		}
	}
}

// goVariable matches the environment variables that the go command or a compiler may read.
var goVariable = regexp.MustCompile(`(?i)^(GO|CGO_|CC=)`)

// describeGo writes which toolchain the tool runs, and with which settings. It returns GOROOT.
func (t Tool) describeGo(ctx context.Context, w io.Writer) (goroot string, err error) {
	out, errOut, err := t.run(ctx, nil, "env", "-json", "GOROOT", "GOVERSION", "GOTOOLDIR",
		"GOENV", "GOOS", "GOARCH", "CGO_ENABLED", "CC")
	var env struct{ GOROOT, GOTOOLDIR, GOENV, CC string }
	if err == nil {
		err = json.Unmarshal(out, &env)
	}
	if err != nil {
		return "", fmt.Errorf("go env: %s", complaint(errOut, err))
	}
	fmt.Fprintf(w, "env %q\n", out)
	variables := map[string]string{}
	for _, v := range t.environ(nil) {
		if name, value, _ := strings.Cut(v, "="); goVariable.MatchString(v) {
			variables[name] = value
		}
	}
	fmt.Fprintf(w, "variables %q\n", variables) // sorted
	for _, name := range []string{env.GOENV, filepath.Join(env.GOROOT, "go.env")} {
		text, _ := os.ReadFile(name) // there may be none
		fmt.Fprintf(w, "settings %q\n", text)
	}
	// The go command itself knows a released compiler only by its version.
	programs, _ := filepath.Glob(filepath.Join(env.GOTOOLDIR, "*"))
	cc, _ := exec.LookPath(env.CC)
	for _, name := range append(programs, t.path, cc) {
		if info, err := os.Stat(name); err == nil {
			fmt.Fprintf(w, "program %q %d %d\n", name, info.Size(), info.ModTime().UnixNano())
		}
	}
	return env.GOROOT, nil
}

// importsBeyond reports whether the overlay makes one of some packages import a further one, as
// instrumenting may. If so, they are not all that is built.
func (o overlay) importsBeyond(packages []dependency) bool {
	listed := map[string]bool{}
	dirs := map[string]bool{}
	for _, p := range packages {
		path, _, _ := strings.Cut(p.ImportPath, " ")
		listed[path], dirs[p.Dir] = true, !p.Standard
	}
	for path, actual := range o.Replace {
		if !dirs[filepath.Dir(path)] || actual == "" || filepath.Ext(path) != ".go" {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), actual, nil, parser.ImportsOnly)
		if err != nil {
			return true
		}
		for _, spec := range file.Imports {
			if imported, _ := strconv.Unquote(spec.Path.Value); !listed[imported] {
				return true
			}
		}
	}
	return false
}
