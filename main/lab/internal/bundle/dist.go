package bundle

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"6.824/main/internal/atomicfile"
	"6.824/main/lab/internal/suites"
)

// Dist writes an archive of the commands for each target into dir, and their checksums as
// SHA256SUMS. It names each archive on progress.
func Dist(ctx context.Context, root string, targets []Target, dir string,
	progress io.Writer) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return withBuilder(ctx, root, func(b *builder) error {
		var sums []byte
		for _, target := range targets {
			name, archive, err := b.release(ctx, target)
			if err != nil {
				return err
			}
			if err := atomicfile.Save(filepath.Join(dir, name), archive); err != nil {
				return err
			}
			sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(archive), name)
			fmt.Fprintln(progress, filepath.Join(dir, name))
		}
		return atomicfile.Save(filepath.Join(dir, "SHA256SUMS"), sums)
	})
}

// release returns the archive for a target, and its file name.
func (b *builder) release(ctx context.Context, t Target) (name string, archive []byte, err error) {
	files, err := b.licenses(ctx, t)
	if err != nil {
		return "", nil, err
	}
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
	if t.OS == "windows" {
		archive, err = files.zip(name)
		return name + ".zip", archive, err
	}
	archive, err = files.tarball(name)
	return name + ".tar.gz", archive, err
}
