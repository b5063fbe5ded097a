package bundle

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"

	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

const (
	// homePackageDir is the directory of package home, in which the source archive is embedded.
	homePackageDir = "main/lab/internal/build/home"

	// kvModuleDir is the separate module of the kv command. Its dependencies are too large to
	// bundle, so the go command downloads them.
	kvModuleDir = "main/kv"
)

// embedSource is the Go file that the overlay adds to package home to embed the archive.
const embedSource = `package home

import _ "embed"

//go:embed bundled.zip
var bundled string

func init() { archive = bundled }
`

// A builder builds commands that embed an archive of their source tree.
type builder struct {
	tool     gotool.Tool
	root     string // root directory of the source tree
	tempDir  string // holds the overlay and intermediate results
	files    Files  // contents of the archive
	sourceID string // hash of the archive
	watch    Watcher
}

// newBuilder returns a builder for the source tree at root. The caller must close it.
func newBuilder(ctx context.Context, root string, watch Watcher) (*builder, error) {
	tool, err := gotool.Find()
	if err != nil {
		return nil, err
	}
	files, err := Read(ctx, root)
	if err != nil {
		return nil, err
	}
	archive, err := files.zip("")
	if err != nil {
		return nil, err
	}
	tempDir, err := goenv.MkdirTemp("lab-bundle-")
	if err != nil {
		return nil, err
	}

	b := &builder{
		tool:     tool,
		root:     root,
		tempDir:  tempDir,
		files:    files,
		sourceID: fmt.Sprintf("%.8x", sha256.Sum256(archive)),
		watch:    watch,
	}
	if err := b.writeOverlay(archive); err != nil {
		b.close()
		return nil, err
	}
	return b, nil
}

// close removes the builder's temporary files.
func (b *builder) close() { os.RemoveAll(b.tempDir) }

func (b *builder) version() string { return string(b.files[VersionFile]) }

func (b *builder) overlayFile() string { return filepath.Join(b.tempDir, "overlay.json") }

// writeOverlay writes the file for "go build -overlay" that adds archive to package home.
func (b *builder) writeOverlay(archive []byte) error {
	newFiles := Files{"bundled.zip": archive, "bundled.go": []byte(embedSource)}
	replacements := map[string]string{}
	for name, data := range newFiles {
		tempFile := filepath.Join(b.tempDir, name)
		if err := os.WriteFile(tempFile, data, 0o644); err != nil {
			return err
		}
		replacements[filepath.Join(b.root, homePackageDir, name)] = tempFile
	}

	overlay, err := json.Marshal(struct{ Replace map[string]string }{Replace: replacements})
	if err != nil {
		return err
	}
	return os.WriteFile(b.overlayFile(), overlay, 0o644)
}

// commandNames lists the commands of the main module.
var commandNames = []string{
	"lab", "agreement", "mr", "mrcoordinator", "mrsequential", "mrworker", "pow",
}

// commandPackages returns the main packages of the commands that exist in the source tree. A
// handout (a reduced copy of the tree for students), for example, contains only lab.
func (b *builder) commandPackages() []string {
	var packages []string
	for _, name := range commandNames {
		if b.files["main/"+name+"/main.go"] != nil {
			packages = append(packages, "./main/"+name)
		}
	}
	return packages
}

// hasKV reports whether the source tree contains the kv command. Student handouts and trees from
// the module cache don't.
func (b *builder) hasKV() bool { return b.files[kvModuleDir+"/main.go"] != nil }

// install builds packages for this machine, and installs them as "go install" does.
func (b *builder) install(ctx context.Context, moduleDir string, packages ...string) error {
	return b.build(ctx, moduleDir, Target{Native: true}, "", packages...)
}

// build builds packages of the module in moduleDir, which is relative to the source tree. It
// writes the executables to the file or directory out, or installs them if out is "".
func (b *builder) build(ctx context.Context, moduleDir string, target Target, out string,
	packages ...string) error {
	step := "building the commands"
	if len(packages) == 1 {
		step = "building " + path.Base(path.Join(moduleDir, packages[0]))
	}
	flags := []string{"-overlay", b.overlayFile(), "-buildvcs=false", "-ldflags=" + b.linkFlags()}
	if !target.Native {
		flags = append(flags, "-trimpath")
		step += " for " + target.OS + "/" + target.Arch
	}

	var counter gotool.Progress
	done := b.watch(step, &counter)
	defer done()

	tool := b.tool.InIsolatedModule(filepath.Join(b.root, moduleDir), target.env()...)
	return tool.WithProgress(&counter).Build(ctx, out, append(flags, packages...)...)
}

// linkFlags returns linker flags that omit debug information, and stamp the executable with the
// version and the hash of its sources.
func (b *builder) linkFlags() string {
	const (
		versionVar  = suites.Module + "/main/internal/program.version"
		sourceIDVar = suites.Module + "/" + homePackageDir + ".archiveID"
	)
	return fmt.Sprintf("-w -X %s=%s -X %s=%s", versionVar, b.version(), sourceIDVar, b.sourceID)
}
