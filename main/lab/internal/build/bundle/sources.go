package bundle

import (
	"context"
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

// Files maps slash-separated paths to file contents.
type Files map[string][]byte

// VersionFile records the version of a source tree that is not a git checkout.
const VersionFile = ".version"

// Read returns everything needed to build the source tree at root offline: its files, a
// [VersionFile], and the modules that it depends on.
func Read(ctx context.Context, root string) (Files, error) {
	names, err := listSources(ctx, root)
	if err != nil {
		return nil, err
	}
	files := Files{VersionFile: []byte(treeVersion(ctx, root))}
	for _, name := range names {
		files[name], err = os.ReadFile(filepath.Join(root, name))
		if err != nil {
			return nil, err
		}
	}

	modules, err := downloadDependencies(ctx, root)
	if err != nil {
		return nil, err
	}
	for _, module := range modules {
		for _, file := range []string{module.Info, module.GoMod, module.Zip} {
			// Keep the part of the path after cache/download, so that the bundled files have the
			// layout of a module proxy.
			parts := strings.Split(filepath.ToSlash(file), "/cache/download/")
			name := path.Join(home.BundledModulesDir, parts[len(parts)-1])
			files[name], err = os.ReadFile(file)
			if err != nil {
				return nil, err
			}
		}
	}
	return files, nil
}

// listSources returns the paths of the library's files, relative to root. It omits files that git
// ignores, and top-level files and directories that the user has added.
func listSources(ctx context.Context, root string) ([]string, error) {
	topLevelNames := append(gotool.LibraryDirs(),
		".", "go.mod", "go.sum", "LICENSE", "README.md", "README.zh.md", home.HandoutFile)
	output := runGit(ctx, root,
		"ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
	ignoredPaths := strings.Split(output, "\x00")

	var names []string
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		topLevel, _, _ := strings.Cut(name, "/")
		isIgnored := slices.Contains(ignoredPaths, name) || slices.Contains(ignoredPaths, name+"/")
		isWanted := slices.Contains(topLevelNames, topLevel) && !isIgnored

		if !isWanted && entry.IsDir() {
			return fs.SkipDir
		}
		if isWanted && entry.Type().IsRegular() {
			names = append(names, name)
		}
		return nil
	})
	return names, err
}

// runGit runs git in root and returns its output. It returns "" if root is not a checkout or git
// is not installed.
func runGit(ctx context.Context, root string, args ...string) string {
	if _, err := os.Stat(filepath.Join(root, ".git")); err != nil {
		return ""
	}
	args = append([]string{"-C", root}, args...)
	out, _ := exec.CommandContext(ctx, "git", args...).Output()
	return strings.TrimSpace(string(out))
}

var unsafeFileNameChar = regexp.MustCompile(`[^\w.+-]`)

// treeVersion returns the version of the source tree at root, in a form that is safe in a file
// name. It tries the [VersionFile], then git, and then the version of the running program.
func treeVersion(ctx context.Context, root string) string {
	text, _ := os.ReadFile(filepath.Join(root, VersionFile)) // a checkout has no such file
	version := strings.TrimSpace(string(text))
	if version == "" {
		version = runGit(ctx, root, "describe", "--tags", "--always", "--dirty", "--exclude=*/*")
	}
	if version == "" {
		version = program.Version()
	}
	return unsafeFileNameChar.ReplaceAllString(version, "-")
}

// downloadDependencies downloads the modules that the source tree at root requires.
func downloadDependencies(ctx context.Context, root string) ([]gotool.Download, error) {
	tool, err := gotool.Find()
	if err != nil {
		return nil, err
	}
	return tool.InIsolatedModule(root).Download(ctx)
}
