package handout

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/prune"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/lang/translation"
	"6.824/main/lab/internal/learn/skeleton"
)

// hintFiles are the names of the files in which a package explains its failed checks.
var hintFiles = []string{hints.File, translation.ChineseName(hints.File)}

// libraryForLab returns the library for lab: the files from the source tree at root that a student
// needs, without the solution. If root is already the library for lab, it is copied unchanged.
func libraryForLab(ctx context.Context, root, lab string) (bundle.Files, error) {
	if lab == skeleton.Service {
		lab = skeleton.Protocol // both get the whole library
	}
	if err := home.RequireLab(root, lab); err != nil {
		return nil, err
	}
	if home.HandoutLab(root) == lab {
		return bundle.Read(ctx, root)
	}
	if lab == skeleton.Protocol {
		return protocolLibrary(ctx, root)
	}
	tree, err := loadSourceTree(ctx, root)
	if err != nil {
		return nil, err
	}
	return tree.buildLibrary(lab)
}

// A sourceTree is the complete source code from which libraries are built.
type sourceTree struct {
	root     string
	files    bundle.Files
	commands []*prune.Package // the lab command, its installer, the simulator, and their imports
	labs     *prune.Program   // the test suites of all labs, and the packages that skeletons import
}

// loadSourceTree reads the source tree at root and analyzes its packages.
func loadSourceTree(ctx context.Context, root string) (*sourceTree, error) {
	tool, err := gotool.Find()
	if err != nil {
		return nil, err
	}
	files, err := bundle.Read(ctx, root)
	if err != nil {
		return nil, err
	}
	tool = tool.InLibrary(root)
	commands, err := prune.List(ctx, tool,
		"./main/lab", "./main/lab/install", "./labrpc/...", "./labgob/...")
	if err != nil {
		return nil, err
	}

	patterns := []string{"./...", raftAdapterPackage + "/...", syllabus.Of("mr").Suite + "/..."}
	for _, lab := range skeleton.Labs() {
		patterns = append(patterns, syllabus.Of(lab).Suite)
		patterns = append(patterns, findLibraryImports(skeleton.Code(lab))...)
	}
	// The nested module 6.5840 requires the root module, so "go list" finds the packages of both
	// there.
	nestedModuleTool := tool.In(filepath.Join(root, suites.NestedModuleDir))
	packages, err := prune.List(ctx, nestedModuleTool, patterns...)
	if err != nil {
		return nil, err
	}
	labs, err := prune.Load(packages, isPrunable)
	if err != nil {
		return nil, err
	}
	return &sourceTree{root: root, files: files, commands: commands, labs: labs}, nil
}

// buildLibrary returns the files of the library for lab: the files common to all labs, the pruned
// packages with their hints, any playground code, and files that record the version and the lab.
func (t *sourceTree) buildLibrary(lab string) (bundle.Files, error) {
	spec := labSpec(syllabus.Of(lab))
	prunedFiles, err := t.labs.Prune(spec.pruneRules(skeleton.Code(lab)))
	if err != nil {
		return nil, err
	}

	library := t.commonFiles()
	for absolutePath, text := range prunedFiles {
		name, err := filepath.Rel(t.root, absolutePath)
		if err != nil {
			return nil, err
		}
		name = filepath.ToSlash(name)
		library[name] = text
		t.addHints(library, path.Dir(name))
	}
	for name, text := range t.files {
		if slices.Contains(spec.Handout.Playground, path.Dir(name)) && !isTestFile(name) {
			library[name] = text
		}
	}
	addDiscoveryStubs(library, spec.Suite)

	version := t.files[bundle.VersionFile]
	library[bundle.VersionFile] = fmt.Appendf(nil, "%s+handout.%s", version, lab)
	library[home.HandoutFile] = []byte(lab + "\n")
	return library, nil
}

// addHints copies the hint files in dir, if there are any, to library.
func (t *sourceTree) addHints(library bundle.Files, dir string) {
	for _, base := range hintFiles {
		name := path.Join(dir, base)
		if text := t.files[name]; text != nil {
			library[name] = text
		}
	}
}

// addDiscoveryStubs adds the files that package suites needs to discover the lab in a pruned
// library. suite is the import path of the lab's test suite.
func addDiscoveryStubs(library bundle.Files, suite string) {
	// A suite is recognized by its import of labtest. Pruning can remove that import, as it does
	// for MapReduce, so add a file that restores it. Real processes need it for -lab.results, too.
	library[packageDir(suite)+"/handout.go"] = fmt.Appendf(nil,
		"package %s\n\nimport _ \"6.824/labrpc/labtest\"\n", path.Base(suite))

	// A lab is recognized by a test that imports the suite from the suite's parent directory.
	labDir := packageDir(path.Dir(suite))
	packageName := strings.TrimSuffix(path.Base(labDir), "1") // kvsrv1 contains package kvsrv
	library[labDir+"/doc.go"] = fmt.Appendf(nil,
		"// Package %s is the lab of this handout.\npackage %[1]s\n", packageName)
	library[labDir+"/handout_test.go"] = fmt.Appendf(nil,
		"package %s_test\n\nimport _ %q\n", packageName, suite)
}

// commonFiles returns the files that the libraries of all labs contain: the module files, the
// bundled dependencies, and every package below [toolPackages] that a command or a suite needs.
func (t *sourceTree) commonFiles() bundle.Files {
	dataFiles := []string{
		"LICENSE", "go.mod", "go.sum", suites.NestedModuleDir + "/go.mod",
		suites.NestedModuleDir + "/go.sum",
	}
	isToolDir := map[string]bool{}
	for _, pkg := range slices.Concat(t.commands, t.labs.Packages) {
		if !isUnder(pkg.ImportPath, toolPackages...) {
			continue
		}
		dir := packageDir(pkg.ImportPath)
		isToolDir[dir] = true
		for _, name := range slices.Concat(pkg.EmbedFiles, hintFiles) {
			dataFiles = append(dataFiles, path.Join(dir, name))
		}
	}

	files := bundle.Files{}
	for name, text := range t.files {
		isToolSource := isToolDir[path.Dir(name)] && isSourceFile(name)
		if isToolSource || slices.Contains(dataFiles, name) ||
			isUnder(name, home.BundledModulesDir) {
			files[name] = text
		}
	}
	return files
}
