package gotool

import (
	"context"
	"os"
	"path/filepath"
	"strings"
)

// Code is the source of a package without its tests, as a build sees it.
type Code struct {
	Texts     map[string]string // by path
	UnderTest bool              // it is part of an implementation, not of a suite or the kit
}

// Code returns the packages of a test that an overlay may change, by import path.
func (t Tool) Code(ctx context.Context, pkg string, opt BuildOptions) (map[string]Code, error) {
	base, err := t.readOverlay(opt.Overlay)
	if err != nil {
		return nil, err
	}
	opt.packages = t.lister(ctx, pkg, opt)
	packages, err := opt.editables()
	if err != nil {
		return nil, err
	}
	all := map[string]Code{}
	for _, p := range packages {
		c := Code{map[string]string{}, underTest(p.ImportPath, !opt.Instrumented)}
		for _, name := range p.GoFiles {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			path := filepath.Join(p.Dir, name)
			text, err := os.ReadFile(base.actual(path))
			if err != nil {
				return nil, err
			}
			c.Texts[path] = string(text)
			if !opt.Instrumented && strings.Contains(string(text), `"6.824/labrpc/labtest`) {
				c.UnderTest = false // no reference imports the kit, so this is part of its suite
			}
		}
		all[p.ImportPath] = c
	}
	return all, nil
}

// BuildTestWith is [Tool.BuildTest] with texts in the places of files, by path.
func (t Tool) BuildTestWith(ctx context.Context, pkg, out string, opt BuildOptions,
	texts map[string]string) error {
	base, err := t.readOverlay(opt.Overlay)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp(filepath.Dir(out), "texts-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if opt.Overlay, err = base.write(dir, texts); err != nil {
		return err
	}
	return t.BuildTest(ctx, pkg, out, opt)
}
