package bundle

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"6.824/main/internal/atomicfile"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// DistOptions say how [Dist] works.
type DistOptions struct {
	Watch Watcher
	Names io.Writer // gets the path of each archive
	// Site has the executable lab write the site into dir. If it is nil, the archives have none.
	Site func(lab, dir string) error
}

// Dist writes an archive of the commands and the site for each target into dir, and their
// checksums as SHA256SUMS.
func Dist(ctx context.Context, root string, targets []Target, dir string, opt DistOptions) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return withBuilder(ctx, root, opt.Watch, func(b *builder) error {
		site, err := b.site(ctx, targets, opt.Site)
		if err != nil {
			return err
		}
		var sums []byte
		for _, target := range targets {
			name, archive, err := b.release(ctx, target, site)
			if err != nil {
				return err
			}
			if err := atomicfile.Save(filepath.Join(dir, name), archive); err != nil {
				return err
			}
			sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(archive), name)
			fmt.Fprintln(opt.Names, filepath.Join(dir, name))
		}
		return atomicfile.Save(filepath.Join(dir, "SHA256SUMS"), sums)
	})
}

// site returns the files below the folder site, where lab play looks for them. They are the same
// for all targets, and are written by a lab for this machine with the same sources.
func (b *builder) site(ctx context.Context, targets []Target,
	write func(lab, dir string) error) (Files, error) {
	if write == nil {
		return nil, nil
	}
	// If a target is for this machine, it shares the compiled packages.
	here := Target{OS: runtime.GOOS, Arch: runtime.GOARCH}
	here.Native = !slices.Contains(targets, here)
	lab := filepath.Join(b.scratch, "lab.exe")
	if err := b.build(ctx, ".", here, lab, "./main/lab"); err != nil {
		return nil, err
	}
	if err := write(lab, filepath.Join(b.scratch, "site")); err != nil {
		return nil, err
	}
	files := Files{}
	scratch := os.DirFS(b.scratch)
	return files, fs.WalkDir(scratch, "site", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			files[name], err = fs.ReadFile(scratch, name)
		}
		return err
	})
}

// release returns the archive for a target, and its file name.
func (b *builder) release(ctx context.Context, t Target, site Files) (name string, archive []byte,
	err error) {
	files, err := b.licenses(ctx, t)
	if err != nil {
		return "", nil, err
	}
	maps.Copy(files, site)
	files["LICENSE"] = b.files["LICENSE"]
	if manual := b.files["main/docs/install.md"]; manual != nil {
		files["INSTALL.md"] = manual
	}
	name = strings.Join([]string{suites.Module, b.version(), t.OS, t.Arch}, "-")
	bin := filepath.Join(b.scratch, "bin")
	defer os.RemoveAll(bin)
	if err := b.build(ctx, ".", t, bin+"/", b.commands()...); err != nil {
		return "", nil, err
	}
	if b.hasKV() {
		if err := b.build(ctx, kvDir, t, bin+"/", "."); err != nil {
			return "", nil, err
		}
	}
	built, err := os.ReadDir(bin)
	if err != nil {
		return "", nil, err
	}
	for _, command := range built {
		files["bin/"+command.Name()], err = os.ReadFile(filepath.Join(bin, command.Name()))
		if err != nil {
			return "", nil, err
		}
	}
	defer b.watch("packing "+name, new(gotool.Progress))()
	if t.OS == "windows" {
		archive, err = files.zip(name)
		return name + ".zip", archive, err
	}
	archive, err = files.tarball(name)
	return name + ".tar.gz", archive, err
}
