package bundle

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/internal/program"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/home"
)

// Files are contents by slash-separated path.
type Files map[string][]byte

// VersionFile has the version of a tree that is not a checkout.
const VersionFile = ".version"

// Read returns the files of the source tree at root, with its version and its dependencies.
func Read(ctx context.Context, root string) (Files, error) {
	names, err := sourceNames(ctx, root)
	if err != nil {
		return nil, err
	}
	files := Files{VersionFile: []byte(versionOf(ctx, root))}
	for _, name := range names {
		if files[name], err = os.ReadFile(filepath.Join(root, name)); err != nil {
			return nil, err
		}
	}
	modules, err := dependencies(ctx, root)
	if err != nil {
		return nil, err
	}
	for _, m := range modules {
		for _, file := range []string{m.Info, m.GoMod, m.Zip} {
			// Below this folder, the module cache is laid out as a proxy.
			parts := strings.Split(filepath.ToSlash(file), "/cache/download/")
			name := path.Join(home.Modules, parts[len(parts)-1])
			if files[name], err = os.ReadFile(file); err != nil {
				return nil, err
			}
		}
	}
	return files, nil
}

// sourceNames lists the module's files. It leaves out what git ignores, and what users keep beside
// our top-level folders.
func sourceNames(ctx context.Context, root string) (names []string, err error) {
	ours := append(gotool.OurFolders(), ".", "go.mod", "go.sum", "LICENSE", "README.md",
		"README.zh.md", home.HandoutFile)
	ignored := strings.Split(git(ctx, root, "ls-files", "-z", "--others", "--ignored",
		"--exclude-standard", "--directory"), "\x00")
	err = fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		top, _, _ := strings.Cut(name, "/")
		skip := !slices.Contains(ours, top) || slices.Contains(ignored, name) ||
			slices.Contains(ignored, name+"/")
		switch {
		case err != nil:
			return err
		case skip && entry.IsDir():
			return fs.SkipDir
		case !skip && entry.Type().IsRegular():
			names = append(names, name)
		}
		return nil
	})
	return names, err
}

// git returns the output of a git command, or "" if root is no checkout or there is no git.
func git(ctx context.Context, root string, args ...string) string {
	if _, err := os.Stat(filepath.Join(root, ".git")); err != nil {
		return ""
	}
	out, _ := exec.CommandContext(ctx, "git", append([]string{"-C", root}, args...)...).Output()
	return strings.TrimSpace(string(out))
}

var notInVersions = regexp.MustCompile(`[^\w.+-]`)

// versionOf returns the version of a tree, in a form that can be part of a file name.
func versionOf(ctx context.Context, root string) string {
	text, _ := os.ReadFile(filepath.Join(root, VersionFile))
	version := strings.TrimSpace(string(text))
	if version == "" {
		version = git(ctx, root, "describe", "--tags", "--always", "--dirty", "--exclude=*/*")
	}
	if version == "" {
		version = program.Version()
	}
	return notInVersions.ReplaceAllString(version, "-")
}

func dependencies(ctx context.Context, root string) ([]gotool.Download, error) {
	tool, err := gotool.Find()
	if err != nil {
		return nil, err
	}
	return tool.InOurs(root).Download(ctx)
}

// addLinkedIntoKV adds the other modules that kv's executable contains.
func (b *builder) addLinkedIntoKV(ctx context.Context, t Target, modules []gotool.Download) (
	[]gotool.Download, error,
) {
	tool := b.tool.InOurs(filepath.Join(b.root, kvDir), t.env()...)
	out, err := tool.Output(ctx, "list", "-deps", "-buildvcs=false",
		"-f={{with .Module}}{{if not (or .Main .Replace)}}{{.Path}} {{.Dir}}{{end}}{{end}}", ".")
	for line := range strings.Lines(out) {
		module, dir, ok := strings.Cut(strings.TrimSpace(line), " ")
		known := func(m gotool.Download) bool { return m.Path == module }
		if ok && !slices.ContainsFunc(modules, known) {
			modules = append(modules, gotool.Download{Path: module, Dir: dir})
		}
	}
	return modules, err
}

var licenseName = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)(\.(md|txt))?$`)

// licenses returns the licenses of the dependencies and of Go, below the folder licenses.
func (b *builder) licenses(ctx context.Context, t Target) (Files, error) {
	modules, err := dependencies(ctx, b.root)
	if err == nil && b.hasKV() {
		modules, err = b.addLinkedIntoKV(ctx, t, modules)
	}
	if err != nil {
		return nil, err
	}
	files := Files{}
	for _, m := range modules {
		entries, err := os.ReadDir(m.Dir)
		if err != nil {
			return nil, err
		}
		before := len(files)
		for _, entry := range entries {
			if !licenseName.MatchString(entry.Name()) {
				continue
			}
			text, err := os.ReadFile(filepath.Join(m.Dir, entry.Name()))
			if err != nil {
				return nil, err
			}
			files[path.Join("licenses", m.Path, entry.Name())] = text
			// Go has the same terms, but Linux distributions move them out of GOROOT.
			if m.Path == "golang.org/x/sys" {
				files[path.Join("licenses", "go", entry.Name())] = text
			}
		}
		if len(files) == before {
			return nil, fmt.Errorf("%s has no license file", m.Path)
		}
	}
	return files, nil
}
