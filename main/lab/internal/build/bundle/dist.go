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

// DistOptions configures [Dist].
type DistOptions struct {
	Watch    Watcher   // displays the progress of each build step
	PathsOut io.Writer // receives the path of each finished archive, one per line

	// GenerateSite runs the lab executable at labPath to generate the web site of "lab play" in
	// dir. If GenerateSite is nil, the archives contain no site.
	GenerateSite func(labPath, dir string) error
}

// Dist builds the release archives from the source tree at root. It writes one archive per target
// into dir, along with the checksum file SHA256SUMS.
func Dist(ctx context.Context, root string, targets []Target, dir string, opt DistOptions) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	builder, err := newBuilder(ctx, root, opt.Watch)
	if err != nil {
		return err
	}
	defer builder.close()

	var site Files
	if opt.GenerateSite != nil {
		site, err = builder.generateSite(ctx, targets, opt.GenerateSite)
		if err != nil {
			return err
		}
	}

	var checksums []byte
	for _, target := range targets {
		files, err := builder.releaseFiles(ctx, target)
		if err != nil {
			return err
		}
		maps.Copy(files, site)

		name, archive, err := builder.pack(target, files)
		if err != nil {
			return err
		}
		if err := atomicfile.Save(filepath.Join(dir, name), archive); err != nil {
			return err
		}
		checksums = fmt.Appendf(checksums, "%x  %s\n", sha256.Sum256(archive), name)
		fmt.Fprintln(opt.PathsOut, filepath.Join(dir, name))
	}
	return atomicfile.Save(filepath.Join(dir, "SHA256SUMS"), checksums)
}

// generateSite builds a lab executable for this machine, and calls generate with it. It returns
// the generated files under "site/", where "lab play" looks for them. All targets share the site.
func (b *builder) generateSite(ctx context.Context, targets []Target,
	generate func(labPath, dir string) error) (Files, error) {
	// If this machine's platform is one of the targets, build with that target's settings, so that
	// the packages are compiled only once.
	host := Target{OS: runtime.GOOS, Arch: runtime.GOARCH}
	host.Native = !slices.Contains(targets, host)

	labPath := filepath.Join(b.tempDir, "lab.exe")
	if err := b.build(ctx, ".", host, labPath, labPackage); err != nil {
		return nil, err
	}
	if err := generate(labPath, filepath.Join(b.tempDir, "site")); err != nil {
		return nil, err
	}
	return b.readOutput("site")
}

// releaseFiles returns the licenses, the installation guide and the executables for a target.
func (b *builder) releaseFiles(ctx context.Context, target Target) (Files, error) {
	files, err := b.collectLicenses(ctx, target)
	if err != nil {
		return nil, err
	}
	files["LICENSE"] = b.files["LICENSE"]
	if guide := b.files["main/docs/install.md"]; guide != nil {
		files["INSTALL.md"] = guide
	}

	binDir := filepath.Join(b.tempDir, "bin")
	defer os.RemoveAll(binDir)
	if err := b.build(ctx, ".", target, binDir+"/", b.commandPackages()...); err != nil {
		return nil, err
	}
	if b.hasKV() {
		if err := b.build(ctx, kvModuleDir, target, binDir+"/", "."); err != nil {
			return nil, err
		}
	}

	executables, err := b.readOutput("bin")
	if err != nil {
		return nil, err
	}
	maps.Copy(files, executables)
	return files, nil
}

// readOutput reads all files below a subdirectory of the builder's temporary directory. The paths
// in the result begin with subdir.
func (b *builder) readOutput(subdir string) (Files, error) {
	files := Files{}
	tempFS := os.DirFS(b.tempDir)
	err := fs.WalkDir(tempFS, subdir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		files[name], err = fs.ReadFile(tempFS, name)
		return err
	})
	return files, err
}

// pack archives files in the usual format of the target. It returns a file name such as
// "6.824-v1.0.0-linux-amd64.tar.gz", and the archive.
func (b *builder) pack(target Target, files Files) (name string, archive []byte, err error) {
	base := strings.Join([]string{suites.Module, b.version(), target.OS, target.Arch}, "-")
	done := b.watch("packing "+base, new(gotool.Progress))
	defer done()

	if target.OS == "windows" {
		archive, err = files.zip(base)
		return base + ".zip", archive, err
	}
	archive, err = files.tarball(base)
	return base + ".tar.gz", archive, err
}
