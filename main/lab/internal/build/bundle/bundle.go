// Package bundle builds the commands so that they work without a checkout: lab gets an archive of
// the module's sources and dependencies, which package home unpacks.
//
// The archive enters the build through an overlay, so nothing is written into the source tree.
// This package imports no other module, since it must run before any has been unpacked.
package bundle

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"

	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// A Target is a platform, as GOOS and GOARCH name it.
type Target struct {
	OS, Arch string
	// Native builds for this machine as go install does: with cgo, which plugins need.
	Native bool
}

// embedding is the file that puts the archive into package home.
const embedding = `package home

import _ "embed"

//go:embed bundled.zip
var bundled string

func init() { archive = bundled }
`

// A Watcher is told when a step begins, and done when it ends. p counts the compiled packages.
type Watcher func(step string, p *gotool.Progress) (done func())

// A builder builds commands from one source tree.
type builder struct {
	tool          gotool.Tool
	root, scratch string
	files         Files
	sourceID      string // a hash of files
	watch         Watcher
}

// withBuilder calls use with a builder for the tree at root.
func withBuilder(ctx context.Context, root string, watch Watcher,
	use func(*builder) error) (err error) {
	b := &builder{root: root, watch: watch}
	if b.tool, err = gotool.Find(); err != nil {
		return err
	}
	if b.files, err = Read(ctx, root); err != nil {
		return err
	}
	if b.scratch, err = goenv.MkdirTemp("lab-bundle-"); err != nil {
		return err
	}
	defer os.RemoveAll(b.scratch)
	if err := b.writeOverlay(); err != nil {
		return err
	}
	return use(b)
}

func (b *builder) version() string { return string(b.files[VersionFile]) }
func (b *builder) overlay() string { return filepath.Join(b.scratch, "overlay.json") }

func (b *builder) writeOverlay() error {
	archive, err := b.files.zip("")
	if err != nil {
		return err
	}
	b.sourceID = fmt.Sprintf("%.8x", sha256.Sum256(archive))
	added := Files{"bundled.zip": archive, "bundled.go": []byte(embedding)}
	replace := map[string]string{}
	for name, data := range added {
		file := filepath.Join(b.scratch, name)
		replace[filepath.Join(b.root, "main/lab/internal/build/home", name)] = file
		if err := os.WriteFile(file, data, 0o644); err != nil {
			return err
		}
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	return errors.Join(err, os.WriteFile(b.overlay(), text, 0o644))
}

// commands returns the packages of the commands that the tree has. A handout has only lab.
func (b *builder) commands() (packages []string) {
	for _, name := range []string{"lab", "agreement", "mr", "mrcoordinator", "mrsequential",
		"mrworker", "pow"} {
		if b.files["main/"+name+"/main.go"] != nil {
			packages = append(packages, "./main/"+name)
		}
	}
	return packages
}

// kvDir is the module of the command kv. Its dependencies are heavy, so they are not in lab's
// archive: the go command downloads them.
const kvDir = "main/kv"

// hasKV reports whether the tree has kv. A handout and a downloaded module don't.
func (b *builder) hasKV() bool { return b.files[kvDir+"/main.go"] != nil }

// build builds executables in a folder of the tree, or installs them if out is "". Unless they are
// native, they are static and contain no local path.
func (b *builder) build(ctx context.Context, dir string, t Target, out string,
	packages ...string) error {
	step := "building the commands"
	if len(packages) == 1 {
		step = "building " + path.Base(path.Join(dir, packages[0]))
	}
	flags := []string{"-overlay", b.overlay(), "-buildvcs=false", fmt.Sprintf("-ldflags=-w "+
		"-X %[1]s/main/internal/program.version=%[2]s "+
		"-X %[1]s/main/lab/internal/build/home.archiveID=%[3]s", suites.Module, b.version(),
		b.sourceID)}
	if !t.Native {
		flags = append(flags, "-trimpath")
		step = step + " for " + t.OS + "/" + t.Arch
	}
	var p gotool.Progress
	defer b.watch(step, &p)()
	tool := b.tool.InOurs(filepath.Join(b.root, dir), t.env()...).WithProgress(&p)
	return tool.Build(ctx, out, append(flags, packages...)...)
}

// env returns the environment of the go command for a target.
func (t Target) env() []string {
	if t.Native {
		return nil
	}
	return []string{"GOOS=" + t.OS, "GOARCH=" + t.Arch, "CGO_ENABLED=0"}
}

// Build builds a self-contained lab from the tree at root, as the file out.
func Build(ctx context.Context, root string, target Target, out string) error {
	out, err := filepath.Abs(out)
	if err != nil {
		return err
	}
	unwatched := func(string, *gotool.Progress) func() { return func() {} }
	return withBuilder(ctx, root, unwatched, func(b *builder) error {
		return b.build(ctx, ".", target, out, "./main/lab")
	})
}

// Install installs lab, or all commands, where go install puts them. It returns the path of lab.
func Install(ctx context.Context, root string, all bool, watch Watcher) (lab string, err error) {
	err = withBuilder(ctx, root, watch, func(b *builder) error {
		commands := []string{"./main/lab"}
		if all {
			commands = b.commands()
		}
		if err := b.build(ctx, ".", Target{Native: true}, "", commands...); err != nil {
			return err
		}
		if all && b.hasKV() {
			if err := b.build(ctx, kvDir, Target{Native: true}, "", "."); err != nil {
				return fmt.Errorf("all commands are installed but kv, which needs further "+
					"modules from the network: %w", err)
			}
		}
		lab, err = b.tool.InOurs(root).Output(ctx, "list", "-buildvcs=false",
			"-f={{.Target}}", "./main/lab")
		return err
	})
	return lab, err
}
