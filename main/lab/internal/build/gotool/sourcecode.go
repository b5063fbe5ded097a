package gotool

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
)

// Code is the source code of a package, without its tests and with any overlay applied.
type Code struct {
	Texts     map[string]string // file contents, keyed by path
	UnderTest bool              // whether the package implements a lab, rather than testing one
}

// ReadCode returns the source code of the packages in the test binary of pkg, keyed by import
// path. It omits the standard library and downloaded modules. Callers can modify the code and
// build the result with [Tool.BuildTestWith].
func (t Tool) ReadCode(ctx context.Context, pkg string, opt BuildOptions) (
	map[string]Code, error) {
	overlay, err := t.readOverlay(opt.Overlay)
	if err != nil {
		return nil, err
	}
	opt.listDependencies = t.newDependencyLister(ctx, pkg, opt)
	packages, err := opt.localPackages()
	if err != nil {
		return nil, err
	}

	// Users' code is built with instrumentation. Any other build tests one of the library's
	// reference implementations.
	testsReference := !opt.Instrumented

	codeByPackage := map[string]Code{}
	for _, dep := range packages {
		sources, err := overlay.readSources(dep)
		if err != nil {
			return nil, err
		}
		code := Code{
			Texts:     map[string]string{},
			UnderTest: isUnderTest(dep.ImportPath, testsReference),
		}
		for path, text := range sources {
			code.Texts[path] = string(text)
			// No reference implementation imports the test framework, so a package that does is
			// part of a test suite.
			if testsReference && bytes.Contains(text, []byte(`"6.824/labrpc/labtest`)) {
				code.UnderTest = false
			}
		}
		codeByPackage[dep.ImportPath] = code
	}
	return codeByPackage, nil
}

// BuildTestWith is like [Tool.BuildTest], but builds with modified source code. texts maps file
// paths to the contents to use in place of the files on disk.
func (t Tool) BuildTestWith(ctx context.Context, pkg, out string, opt BuildOptions,
	texts map[string]string) error {
	overlay, err := t.readOverlay(opt.Overlay)
	if err != nil {
		return err
	}
	tempDir, err := os.MkdirTemp(filepath.Dir(out), "texts-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tempDir)

	opt.Overlay, err = overlay.write(tempDir, texts)
	if err != nil {
		return err
	}
	return t.BuildTest(ctx, pkg, out, opt)
}
