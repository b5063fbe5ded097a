package course

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"6.824/labrpc/labtest/contract"
)

// theirs is the module path that the copy of the repository gets.
const theirs = "your.code"

// Copies is the go command's pattern for the repository's packages in the temporary module.
const Copies = theirs + "/..."

// Kit is the module with our suites.
type Kit struct {
	Path   string // 6.824
	Dir    string
	Tester Tester
	// Playground says that a Raft is built for the playground instead of its suite.
	Playground bool
	// Processes says that a MapReduce runs as real processes, not in the simulator.
	Processes bool
}

const (
	today  = "6.5840"  // our module with the course's current package names
	tester = "tester1" // its package that starts servers and connects them
)

// today returns the directory of our module 6.5840.
func (k Kit) today() string { return filepath.Join(k.Dir, "main", today) }

// ErrMissing means that a repository does not have a lab, or not yet.
var ErrMissing = errors.New("missing")

// missingError is an ErrMissing that says what is missing.
type missingError struct{ what contract.Message }

func missing(format string, args ...any) error {
	return missingError{contract.Say(format, args...)}
}

func (e missingError) Error() string             { return e.what.String() }
func (e missingError) Message() contract.Message { return e.what }
func (e missingError) Is(target error) bool      { return target == ErrMissing }

// Written is a lab whose test is ready to be built.
type Written struct {
	ImportPath string // of the test
	Test       string // the function
	Dir        string // of the repository's package
	Overlay    string // file for go build -overlay, "" if there is none
	// Unattempted are the parts that the code makes no attempt at: see attempts.go.
	Unattempted []contract.Part
	// OtherAPI says why the test is certain not to build, unless it is zero: see [APIError].
	OtherAPI contract.Message
	// LikelyAPI is the same for a reason that counts only if the test does fail to build.
	LikelyAPI contract.Message
	// Sharing names the variables that servers share here, but not in the course. It may be zero.
	Sharing contract.Message
	// Replaced has the import paths for which lab has packages of its own, by their names in code.
	Replaced map[string]string
	stubs    map[string]token.Position
}

// Write writes the test of a lab, with all packages of the repository that it needs, into the
// module in dir, which it creates if necessary.
func (r *Repo) Write(dir string, kit Kit, name string) (*Written, error) {
	name = r.Lab(name)
	i := slices.IndexFunc(labs, func(l lab) bool { return l.name == name })
	if i < 0 {
		return nil, missing("the suite %s does not take code of the course", name)
	}
	w := &writer{repo: r, dir: dir, kit: kit, lab: labs[i], done: map[string]*source{},
		daemons: map[string]bool{}, rewritten: map[string]*rewritten{}}
	var dirs []string
	for _, pkg := range append([]string{name}, w.lab.besides...) {
		if r.Dir(pkg) == "" && !w.borrows(pkg) {
			return nil, missing("%s has no package %s%s", r, theirName(pkg), r.instead(pkg))
		}
		dirs = append(dirs, r.Dir(pkg))
	}
	w.planVariables(dirs...)
	pkg, err := w.copy(r.Dir(name))
	if err != nil {
		return nil, err
	}
	ready := &Written{ImportPath: module + "/" + name, Test: "TestCourse", Dir: r.Dir(name),
		stubs: pkg.stubs()}
	for _, other := range w.lab.besides {
		if w.borrows(other) {
			continue
		}
		besides, err := w.copy(r.Dir(other))
		if err != nil {
			return nil, err
		}
		if w.lab.newer {
			maps.Copy(ready.stubs, besides.stubs())
		}
	}
	if err := r.Unbegun(name); err != nil && !r.Alone() && r.flat == "" {
		return nil, err // but our own skeletons run, so that hints can say where to begin
	}
	if name == "raft" {
		ready.OtherAPI = otherAPI(ready.Dir, pkg.files, true)
		ready.LikelyAPI = otherAPI(ready.Dir, pkg.files, w.labrpc)
	}
	var files []*ast.File
	for _, pkg := range w.done { // in any order
		files = append(files, pkg.files...)
	}
	ready.Unattempted = unattempted(name, files)
	ready.Replaced = w.replaced
	ready.Sharing = w.sharing
	if kit.Tester == TheirTypes {
		if ready.Overlay, err = w.theirTypes(); err != nil {
			return nil, err
		}
	}
	w.modular = w.modular || takesSocket(pkg.files)
	if err := w.module(); err != nil {
		return nil, err
	}
	return ready, w.suite(ready, pkg)
}

// instead returns advice for a repository that lacks a lab but has its successor, such as kvraft1.
func (r *Repo) instead(name string) string {
	if r.Dir(name+"1") == "" {
		return ""
	}
	return fmt.Sprintf("; lab run %s1 tests its %[1]s1", name)
}

// module is the path of the temporary module.
const module = "lab"

// A writer writes one temporary module.
type writer struct {
	repo    *Repo
	kit     Kit
	lab     lab
	dir     string
	done    map[string]*source // packages of the repository, by directory
	own     bool               // the module runs the repository's tests: see repotests.go
	hosted  bool               // the module is a real server: see server.go
	modular bool               // an import begins with the path of the course's module
	labrpc  bool               // a copied file imports our labrpc
	newer   bool               // a copied file imports our module 6.5840
	daemons map[string]bool    // the programs that tests start, see daemon.go
	test    string             // the directory of the package whose tests are copied, too

	moved     struct{ path, name string } // the import of a labrpc in another folder
	replaced  map[string]string           // see Written
	rewritten map[string]*rewritten       // by directory, see processes.go
	perServer bool                        // each server gets its own variables, see servers.go
	sharing   contract.Message            // see Written
}

// A Tester starts servers and connects them.
type Tester int

// Since 2025 the course hands out a tester, and packages whose types the tester shares with the
// code under test. Ours replace them, unless students have added to them.
const (
	OurTester   Tester = iota
	TheirTypes         // our tester with their types: see [writer.theirTypes]
	TheirTester        // the repository's tester and types
)

// Testers returns the testers that may fit a lab, the best first; "" stands for the repository's
// own tests.
func (r *Repo) Testers(lab string) []Tester {
	switch {
	case !r.HasTester():
		return []Tester{OurTester}
	case r.Daemons() || Newer(lab): // the suite shares the tester
		return []Tester{OurTester, TheirTypes}
	case lab == "":
		return []Tester{OurTester, TheirTypes, TheirTester}
	default: // students change the Persister
		return []Tester{TheirTester, OurTester}
	}
}

// HasTester reports whether the repository has a tester, as the course's have since 2025.
func (r *Repo) HasTester() bool { return len(sources(filepath.Join(r.dir, tester))) > 0 }

// LacksTester reports whether a lab imports the course's tester, and the repository has none.
func (r *Repo) LacksTester(lab string) bool { return importsTester(r.Dir(lab)) && !r.HasTester() }

// ourTester reports whether dir is the course's tester, and ours replaces it.
func (w *writer) ourTester(dir string) bool {
	return dir == filepath.Join(w.repo.dir, tester) && w.kit.Tester != TheirTester
}

var deadlockLine = regexp.MustCompile(`(?m)^.*` + regexp.QuoteMeta(goDeadlock) + `\s.*$`)

// The line of a go.mod with the version of the language.
var (
	goLine        = regexp.MustCompile(`(?m)^[ \t]*go[ \t]+1\..*$`)
	sinceGenerics = regexp.MustCompile(`(?m)^[ \t]*go[ \t]+1\.(1[89]|[2-9]\d)`)
)

// module writes the files go.mod and go.sum.
func (w *writer) module() error {
	// Go 1.21 is the last version in which loop iterations share their variable.
	const before = "go 1.21\n"
	newest := "go " + strings.TrimPrefix(w.goVersion(), "go") + "\n"
	own, err := readText(modFile(w.repo.root, w.repo.top))
	if w.repo.module == "" || err != nil {
		own = []byte("module x\n\n" + before)
		if w.modular { // its go.mod was lost; hardly any code depends on the old loops
			own = []byte("module x\n\n" + newest)
		}
	}
	if w.repo.NewestGo {
		own = append(goLine.ReplaceAll(own, nil), "\n"+newest...)
	}
	own = moduleLine.ReplaceAll(own, []byte("module "+theirs))
	if !w.real() {
		own = deadlockLine.ReplaceAll(own, nil) // so that it is not downloaded
	}
	own = withGenerics(own)
	kit, err := os.ReadFile(filepath.Join(w.kit.Dir, "go.mod"))
	if err != nil {
		return err
	}
	kit = append(goLine.ReplaceAll(kit, nil), "\n"+newest+w.settings()...)
	main := fmt.Appendf(moduleLine.ReplaceAll(kit, []byte("module "+w.modulePath())),
		"\nrequire (\n\t%s v0.0.0\n\t%s v0.0.0\n)\n\n"+
			"replace (\n\t%[1]s => %[3]q\n\t%[2]s => ./%[2]s\n)\n",
		w.kit.Path, theirs, w.kit.Dir)
	if w.lab.newer || w.newer ||
		(w.ourTester(filepath.Join(w.repo.dir, tester)) && w.repo.HasTester()) {
		main = fmt.Appendf(main, "\nrequire %s v0.0.0\n\nreplace %[1]s => %q\n", today,
			w.kit.today())
	}
	replacements, err := w.kit.Replacements(w.repo.root, w.repo.top, w.dir)
	if err != nil {
		return err
	}
	main = append(main, replacements...)
	var sums []byte
	for _, dir := range []string{w.kit.Dir, w.repo.root} {
		sum, _ := readText(filepath.Join(dir, "go.sum")) // there may be none
		sums = append(append(sums, bytes.TrimSpace(sum)...), '\n')
	}
	for name, text := range map[string][]byte{"go.mod": main, "go.sum": bytes.TrimLeft(sums, "\n"),
		theirs + "/go.mod": own} {
		if err := os.WriteFile(filepath.Join(w.dir, name), text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// testFile is the test of a lab.
var testFile = template.Must(template.New("").Parse(`//go:debug randseednop=0
package lab

import (
	"testing"

	{{if .Register}}"{{.Kit}}/labgob"
	{{end}}"{{.Kit}}/labrpc/labtest"
	{{if .Tester}}"{{.Kit}}/raft/rafttest/adapt"
	{{end}}suite "{{.Suite}}"
{{if .Daemon}}	{{if .Seeds}}tester "6.5840/tester1"{{else}}"os"{{end}}
{{end}}{{with .Ctrler}}	{{if not $.Daemon}}tester "6.5840/tester1"{{end}}
	"6.5840/shardkv1/shardcfg"
	kvtest "6.5840/kvtest1"
{{end}}{{range $name, $path := .Packages}}	{{$name}} "{{$path}}"
{{end}})

var options = []labtest.Option{labtest.Year({{.Year}}),
	{{range .Tester}}labtest.Can(adapt.{{.}}), {{end}}{{.Options}} }

{{if .Register}}func init() {
	defer func() { recover() }() // the code may have registered it under another name
	labgob.Register({{.Register}}{})
}

{{end}}func {{.Test}}(t *testing.T) {
	{{if .Playground}}suite.Roles = raft.LabRoles
	{{end}}suite.RunCourse{{if .Mixed}}Mixed{{end}}(t, {{.Start}}{{if .Seeds}}, options...{{end}})
}
{{with .Ctrler}}{{template "ctrler" .}}{{end}}` + ctrlerAdapter))

// suite writes the test that runs the suite.
func (w *writer) suite(ready *Written, pkg *source) error {
	packages := map[string]string{}
	parsed := map[string]*source{}
	for _, name := range append([]string{w.lab.name}, w.lab.besides...) {
		packages[importName(name)] = path.Join(theirs,
			filepath.ToSlash(w.rel(w.repo.Dir(name))))
		parsed[name] = w.done[w.repo.Dir(name)]
		if w.borrows(name) {
			packages[name] = w.kit.Path + "/" + name
			parsed[name] = &source{files: parse(sources(filepath.Join(w.kit.Dir, name)))}
		}
	}
	start := w.lab.start
	options := ""
	suite := w.kit.Path + "/" + w.lab.suite
	if w.kit.Playground {
		suite = w.kit.Path + playgroundPackage
		if err := w.writeRoles(ready.Dir, pkg); err != nil {
			return err
		}
	}
	if w.lab.newer {
		suite = today + "/" + w.lab.suite
	}
	daemon := w.lab.daemon != "" && w.repo.Daemons()
	year := w.repo.Year()
	if w.lab.name == "mr" { // its files may come without the tester
		daemon, year = takesSocket(pkg.files), w.repo.yearOfMapReduce(pkg.files)
	}
	if daemon {
		start = w.lab.daemon
	}
	if w.simulatesProcesses() {
		suite += "/lab1"
		if w.repo.flat != "" || standsAlone(w.repo.dir) {
			options = `labtest.Can("assignment")`
		}
		start = strings.ReplaceAll(start, `os.Getenv("MR_SOCKET")`, "suite.Socket")
		daemon = false // otherwise the test would import the tester
	}
	ctrler := w.earlyCtrler(ready)
	if ctrler != nil {
		start = strings.NewReplacer("shardctrler.MakeShardCtrler", "makeCtrler",
			"shardkv.MakeClerk", "makeClerk").Replace(start)
	}
	if i := slices.Index(ready.Unattempted, contract.Snapshots); i >= 0 && w.lab.name == "raft" &&
		!Asks(year, "raft", "SnapshotBasic") { // that year's lab had no snapshots
		ready.Unattempted = slices.Delete(ready.Unattempted, i, i+1)
		options = "labtest.Cannot(suite.Snapshots)"
	}
	if w.repo.flat == "shardctrler" { // the assignment of lab new asks for more than the course
		options = "labtest.Can(suite.Unassigns)"
	}
	if w.repo.flat == "shardkv1" {
		options = "labtest.Can(suite.Retires)"
	}
	if w.lab.name == "rsm" && (w.repo.Daemons() || year >= 2026) {
		options = "labtest.Cannot(suite.Stops)"
	}
	if w.lab.name == "mr" && declares(pkg.files, "MakeMaster") {
		start = strings.Replace(start, "MakeCoordinator", "MakeMaster", 1)
	}
	var wrappers, more string
	for _, lab := range append([]string{w.lab.name}, w.lab.besides...) {
		start, more = withoutOptions(start, importName(lab), parsed[lab])
		wrappers += more
	}
	var tester []string
	if w.lab.name == "raft" {
		tester = w.repo.raftTester()
	} else if w.repo.wantsShortLogs(w.lab.name) {
		tester = []string{shortLogs}
	}
	register := ""
	if w.lab.name == "rsm" && declared(pkg.files)["Op"] && !registersOp(pkg.files) {
		register = "rsm.Op" // as the course's tests do
	}
	dir := filepath.Join(w.dir, w.lab.name)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	var b bytes.Buffer
	if err := testFile.Execute(&b, map[string]any{"Kit": w.kit.Path, "Suite": suite,
		"Daemon": daemon, "Register": register, "Seeds": !w.real(), "Packages": packages,
		"Options": options, "Test": ready.Test, "Start": start, "Tester": tester,
		"Mixed": w.lab.name == "shardkv",
		"Year":  year, "Ctrler": ctrler, "Playground": w.kit.Playground}); err != nil {
		return err
	}
	b.WriteString(wrappers)
	return os.WriteFile(filepath.Join(dir, "lab_test.go"), b.Bytes(), 0o644)
}

// importName returns the name under which the test imports a lab's package.
func importName(lab string) string { return strings.TrimSuffix(path.Base(lab), "1") }

// Notes returns a line for each package that lab has replaced and a compiler's output names.
func (w *Written) Notes(output string) (lines string) {
	for _, name := range slices.Sorted(maps.Keys(w.Replaced)) {
		if strings.Contains(output, name+".") {
			lines += fmt.Sprintf("\nnote: lab has its own package in place of %s, without what "+
				"you may have added to that. Put additions into a package of yours.",
				w.Replaced[name])
		}
	}
	return lines
}
