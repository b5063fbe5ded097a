// Package suites finds suites by name: the labs of this module, whose conformance suites are in a
// package beside them, and any other package whose tests run such a suite.
package suites

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/gotool"
)

// Module is the module with the labs.
const Module = "6.824"

// protocols is where the protocols of the table of consensus algorithms are. Their names are
// short.
const protocols = "main/agreement/"

// kit is the package that suites are built on.
const kit = Module + "/labrpc/labtest"

// Suite is a package whose tests run scenarios.
type Suite struct {
	Name       string // on the command line: raft, or ./mypkg
	ImportPath string
	Doc        string // what the package is
	Dir        string
	Root       string // the directory of its module
	// Within is the directory in which the go command finds the package, if that is in another
	// module; "" means that of the catalog.
	Within string
	// directory of the conformance suite; "" if the package is not one of the labs
	Conformance string
	Tests       []string // if set, the result of [Suite.TestFunctions]
	testFiles   []string // relative to Dir
}

// Mutants returns the directory of the suite's mutants. A lab has it beside its conformance suite,
// any other package in its own directory.
func (s Suite) Mutants() string { return filepath.Join(cmp.Or(s.Conformance, s.Dir), "mutants") }

// Catalog lists the suites of the module. Those of [Catalog.LoadNewer] are missing at first.
type Catalog struct {
	Root   string // the directory of the module
	Labs   []Suite
	Also   []Suite // packages that run a lab's suite against another implementation
	tool   gotool.Tool
	newer  string // the directory of the module with the newer labs; "" if there is none
	loaded bool   // they are in the catalog
}

// Load lists the packages of the module and finds the suites.
func Load(ctx context.Context, tool gotool.Tool) (*Catalog, error) {
	packages, err := tool.List(ctx, Module+"/...")
	if err != nil {
		return nil, err
	}
	if len(packages) == 0 {
		return nil, errors.New("module " + Module +
			" not found: run lab in its source tree, or in a module that requires it")
	}
	c := &Catalog{tool: tool}
	if m := packages[0].Module; m != nil {
		c.Root = m.Dir
		c.findNewer(m.Dir)
	}
	c.add(packages, Module, "", func(p string) string { return strings.TrimPrefix(p, protocols) })
	return c, nil
}

// Use makes the catalog list further packages with another tool.
func (c *Catalog) Use(tool gotool.Tool) { c.tool = tool }

// add adds the suites in the packages of a module. Their names are what name makes of their paths
// in the module.
func (c *Catalog) add(packages []gotool.Package, module, within string,
	name func(string) string) {
	conformance := map[string]gotool.Package{}
	for _, p := range packages {
		if slices.Contains(p.Imports, kit) {
			conformance[p.ImportPath] = p
		}
	}
	for _, p := range packages {
		from, ok := runs(p, conformance)
		_, isSuite := conformance[p.ImportPath]
		switch {
		case !ok:
		case strings.Contains(p.ImportPath, "/internal/") && !newSuite("", p).hasMutants():
			// It is the helper of a command, and no implementation.
		case isSuite && path.Dir(from.ImportPath) == p.ImportPath: // its tests use a part of it
		case path.Dir(from.ImportPath) == p.ImportPath:
			s := newSuite(name(strings.TrimPrefix(p.ImportPath, module+"/")), p)
			s.Conformance, s.Within = from.Dir, within
			c.Labs = append(c.Labs, s)
		case p.ImportPath != from.ImportPath: // not a suite's own tests
			dir := strings.TrimPrefix(p.ImportPath, module+"/")
			if within != "" {
				dir = NewerDir + "/" + dir
			}
			s := newSuite("./"+dir, p)
			s.Within = within
			c.Also = append(c.Also, s)
		}
	}
	// A lab's suite is no implementation, though its own tests may import another suite.
	c.Also = slices.DeleteFunc(c.Also, func(s Suite) bool {
		return slices.ContainsFunc(c.Labs, func(l Suite) bool { return l.Conformance == s.Dir })
	})
}

// Foreign lists the packages that have mutants of another implementation than a lab's own.
func (c *Catalog) Foreign() (all []Suite) {
	for _, s := range c.Also {
		if s.hasMutants() {
			all = append(all, s)
		}
	}
	return all
}

func (s Suite) hasMutants() bool {
	info, err := os.Stat(s.Mutants())
	return err == nil && info.IsDir()
}

// runs returns the conformance suite that the tests of p import: the package's own, if it has one,
// since that may be built on others.
func runs(p gotool.Package, conformance map[string]gotool.Package) (from gotool.Package, ok bool) {
	for _, imported := range slices.Concat(p.TestImports, p.XTestImports) {
		if suite, is := conformance[imported]; is && (!ok || path.Dir(imported) == p.ImportPath) {
			from, ok = suite, true
		}
	}
	return from, ok
}

func newSuite(name string, p gotool.Package) Suite {
	s := Suite{Name: name, ImportPath: p.ImportPath, Doc: gist(p), Dir: p.Dir,
		testFiles: slices.Concat(p.TestGoFiles, p.XTestGoFiles)}
	if p.Module != nil {
		s.Root = p.Module.Dir
	}
	return s
}

// subject matches the words before the gist, as in "Package pbft, for study, is ".
var subject = regexp.MustCompile(`^Package \w+(, [^,]+,)? (is )?`)

// gist returns the beginning of what a package says about itself: "a key/value store", say.
func gist(p gotool.Package) string {
	doc := subject.ReplaceAllString(p.Doc, "")
	doc, _, _ = strings.Cut(doc, " (") // its paper
	doc, _, _ = strings.Cut(doc, ": ")
	return strings.NewReplacer("[", "", "]", "").Replace(strings.TrimSuffix(doc, "."))
}

// IsPattern reports whether a name has wildcards, as [path.Match] knows them.
func IsPattern(name string) bool { return strings.ContainsAny(name, "*?[") }

// Match returns the suites that arg means, and the scenario or pattern of scenarios in it. Besides
// what [Catalog.Resolve] knows, the suite may be a pattern: */TestSwarm.
func (c *Catalog) Match(ctx context.Context, arg string) (all []Suite, scenario string,
	err error) {
	pattern, scenario := path.Split(arg)
	pattern = strings.TrimSuffix(pattern, "/")
	if pattern == "" {
		pattern, scenario = arg, ""
	}
	if isDir(arg) || !IsPattern(pattern) {
		s, scenario, err := c.Resolve(ctx, arg)
		return []Suite{s}, scenario, err
	}
	if err := c.LoadNewer(ctx); err != nil {
		return nil, "", err
	}
	for _, lab := range c.Labs {
		ok, err := path.Match(pattern, lab.Name)
		if err != nil {
			return nil, "", fmt.Errorf("%q: %w", arg, err)
		}
		if ok {
			all = append(all, lab)
		}
	}
	if len(all) == 0 {
		return nil, "", fmt.Errorf("no suite matches %q", pattern)
	}
	return all, scenario, nil
}

// Resolve returns the suite that arg means: a lab (raft), one of its scenarios
// (raft/TestFigure82C), a package directory (./mypkg), or a scenario in it
// (./mypkg/TestFigure82C). The scenario is "" if arg has none. Resolve does not check that it
// exists.
func (c *Catalog) Resolve(ctx context.Context, arg string) (s Suite, scenario string, err error) {
	if isDir(arg) {
		if s, scenario, found := c.other(ctx, arg); found {
			return s, scenario, nil
		}
		return c.resolveDir(ctx, filepath.ToSlash(arg))
	}
	arg = strings.Trim(arg, "/")
	s, scenario, found := c.lab(arg)
	if !found {
		if err := c.LoadNewer(ctx); err != nil {
			return Suite{}, "", err
		}
		s, scenario, found = c.lab(arg)
	}
	if found {
		return s, scenario, nil
	}
	var names []string
	for _, lab := range c.Labs {
		names = append(names, lab.Name)
	}
	name, _, _ := strings.Cut(arg, "/")
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		return Suite{}, "",
			fmt.Errorf("unknown suite %q; for the package in that directory, write ./%s",
				name, arg)
	}
	return Suite{}, "", suggest.Unknown("suite", name, names)
}

// lab returns the lab whose name arg begins with, and the scenario behind that.
func (c *Catalog) lab(arg string) (s Suite, scenario string, found bool) {
	for _, lab := range c.Labs {
		rest, ok := strings.CutPrefix(arg+"/", lab.Name+"/")
		if ok && len(lab.Name) > len(s.Name) { // raft/rsm is no scenario of raft
			s = lab
			scenario = strings.TrimSuffix(rest, "/")
			found = true
		}
	}
	return s, scenario, found
}

// other returns the suite of [Catalog.Also] that arg begins with, and the scenario behind that,
// for a user who is outside our source tree and so has no such directory.
func (c *Catalog) other(ctx context.Context, arg string) (s Suite, scenario string, found bool) {
	if strings.HasPrefix(arg, "./"+NewerDir+"/") && c.LoadNewer(ctx) != nil {
		return Suite{}, "", false
	}
	for _, also := range c.Also {
		rest, ok := strings.CutPrefix(arg+"/", also.Name+"/")
		if _, err := os.Stat(also.Name); ok && err != nil && len(also.Name) > len(s.Name) {
			s = also
			scenario = strings.TrimSuffix(rest, "/")
			found = true
		}
	}
	return s, scenario, found
}

// isDir reports whether the go command would treat arg as a directory.
func isDir(arg string) bool {
	arg = filepath.ToSlash(arg)
	return arg == "." || arg == ".." || strings.HasPrefix(arg, "./") ||
		strings.HasPrefix(arg, "../") || filepath.IsAbs(arg)
}

func (c *Catalog) resolveDir(ctx context.Context, arg string) (Suite, string, error) {
	scenario := ""
	dir := strings.TrimRight(arg, "/")
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		above, last := filepath.Split(dir)
		if info, err := os.Stat(filepath.Clean(above)); err != nil || !info.IsDir() ||
			(!strings.HasPrefix(last, "Test") && !IsPattern(last) && !hasTestFiles(above)) {
			return Suite{}, "", fmt.Errorf("no directory %s", dir)
		}
		dir = strings.TrimRight(above, "/")
		scenario = last
	}
	abs, err := filepath.Abs(dir)
	if err == nil && c.isNewer(abs) {
		err = c.LoadNewer(ctx)
	}
	if err != nil {
		return Suite{}, "", err
	}
	found, err := c.tool.In(abs).List(ctx, ".")
	switch {
	case err != nil:
		return Suite{}, "", err
	case len(found) != 1:
		return Suite{}, "", fmt.Errorf("%s is not one package", dir)
	case found[0].Dir == "" || found[0].ImportPath == "":
		return Suite{}, "", fmt.Errorf("%s is not a package of a module", dir)
	case !found[0].HasTests() && found[0].Error != nil:
		return Suite{}, "", fmt.Errorf("%s: %s", dir, oneLine(found[0].Error.Err))
	case !found[0].HasTests():
		return Suite{}, "",
			fmt.Errorf("%s has no tests; main/docs/your-code.md shows how to run a suite", dir)
	}
	for _, lab := range c.Labs { // ./raft is raft
		if SameDir(lab.Dir, abs) {
			return lab, scenario, nil
		}
	}
	return c.suiteIn(dir, found[0]), scenario, nil
}

// suiteIn returns the suite of a package that may be in any module.
func (c *Catalog) suiteIn(name string, p gotool.Package) Suite {
	s := newSuite(name, p)
	if !SameDir(s.Root, c.Root) {
		s.Within = s.Root
	}
	return s
}

// SameDir reports whether two paths lead to the same directory.
func SameDir(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}

func hasTestFiles(dir string) bool {
	files, _ := fs.Glob(os.DirFS(dir), "*_test.go")
	return len(files) > 0
}

func oneLine(s string) string {
	return strings.Join(strings.Fields(s), " ")
}
