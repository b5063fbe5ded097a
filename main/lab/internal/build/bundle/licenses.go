package bundle

import (
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/gotool"
)

// licenseFileName matches names such as LICENSE, NOTICE.txt and COPYING.md.
var licenseFileName = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)(\.(md|txt))?$`)

// collectLicenses returns the license files of Go and of all third-party modules in the release
// for target. Their paths have the form "licenses/<module>/<file>".
func (b *builder) collectLicenses(ctx context.Context, target Target) (Files, error) {
	modules, err := downloadDependencies(ctx, b.root)
	if err != nil {
		return nil, err
	}
	if b.hasKV() {
		modules, err = b.appendKVDependencies(ctx, target, modules)
		if err != nil {
			return nil, err
		}
	}

	files := Files{}
	for _, module := range modules {
		licenses, err := readLicenses(module)
		if err != nil {
			return nil, err
		}
		for name, text := range licenses {
			files[path.Join("licenses", module.Path, name)] = text
			// Linux distributions move Go's license out of GOROOT, so take the identical text from
			// golang.org/x/sys.
			if module.Path == "golang.org/x/sys" {
				files[path.Join("licenses", "go", name)] = text
			}
		}
	}
	return files, nil
}

// readLicenses returns the license files in the root directory of a module. It returns an error if
// there are none.
func readLicenses(module gotool.Download) (Files, error) {
	entries, err := os.ReadDir(module.Dir)
	if err != nil {
		return nil, err
	}

	licenses := Files{}
	for _, entry := range entries {
		if !licenseFileName.MatchString(entry.Name()) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(module.Dir, entry.Name()))
		if err != nil {
			return nil, err
		}
		licenses[entry.Name()] = text
	}
	if len(licenses) == 0 {
		return nil, fmt.Errorf("%s has no license file", module.Path)
	}
	return licenses, nil
}

// appendKVDependencies appends the third-party modules that are linked into the kv command, unless
// they are already in modules.
func (b *builder) appendKVDependencies(ctx context.Context, target Target,
	modules []gotool.Download) ([]gotool.Download, error) {
	// The template prints "<module path> <directory>" for each third-party package.
	const format = "{{with .Module}}{{if not (or .Main .Replace)}}{{.Path}} {{.Dir}}{{end}}{{end}}"
	tool := b.tool.InIsolatedModule(filepath.Join(b.root, kvModuleDir), target.env()...)
	out, err := tool.Output(ctx, "list", "-deps", "-buildvcs=false", "-f="+format, ".")
	if err != nil {
		return nil, err
	}

	for line := range strings.Lines(out) {
		modulePath, dir, ok := strings.Cut(strings.TrimSpace(line), " ")
		isSame := func(m gotool.Download) bool { return m.Path == modulePath }
		if ok && !slices.ContainsFunc(modules, isSame) {
			modules = append(modules, gotool.Download{Path: modulePath, Dir: dir})
		}
	}
	return modules, nil
}
