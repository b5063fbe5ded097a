// Package site builds the playgrounds' program, and makes the files of a static site around it.
package site

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/play/catalog"
	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/patch"
)

const programPackage = "6.824/main/internal/play/program"

// Browser is the environment in which the go command builds for the browser.
var Browser = []string{"GOOS=js", "GOARCH=wasm"}

// Builder builds the program: the references, and beside them the challenges' mutants.
type Builder struct {
	Tool    gotool.Tool
	Root    string // of the source tree
	Scratch string // a directory for temporary files
	// Code has the files of the user's own Raft by path, from which the page quotes.
	Code map[string]string
}

// Native returns the path of the program for this machine.
func (b Builder) Native(ctx context.Context) (string, error) {
	return b.build(ctx, b.Tool.In(b.Root), ".exe", nil)
}

// Wasm returns the programs for the browser, compressed, by the names of [catalog.Parts]. They
// name no path of this machine.
func (b Builder) Wasm(ctx context.Context) (map[string][]byte, error) {
	programs := map[string][]byte{}
	for part := range catalog.Parts {
		path, err := b.build(ctx, b.Tool.In(b.Root, Browser...), wasmSuffix,
			[]string{"-trimpath", smallKit, "-tags=part,part_" + part})
		if err == nil {
			programs[part], err = os.ReadFile(path)
		}
		if err != nil {
			return nil, err
		}
	}
	return programs, nil
}

const wasmSuffix = ".wasm.gz"

// smallKit turns off inlining in the kit, which makes a download about 2% smaller. The network and
// the labs are compiled as usual.
const smallKit = "-gcflags=6.824/labrpc/labtest/...=-l"

// build returns the path of the program in the cache. The file's name is a hash of the build IDs of
// all packages, so unchanged code is linked and compressed only once.
func (b Builder) build(ctx context.Context, tool gotool.Tool, suffix string,
	flags []string) (string, error) {
	scratch, err := os.MkdirTemp(b.Scratch, "play-")
	if err != nil {
		return "", err
	}
	overlay, err := b.mutants(scratch)
	if err != nil {
		return "", err
	}
	flags = append(flags, "-overlay", overlay, "-buildvcs=false", "-ldflags=-s -w", programPackage)
	ids, err := tool.Output(ctx,
		append([]string{"list", "-deps", "-export", "-f", "{{.BuildID}}"}, flags...)...)
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256([]byte(ids))
	path := filepath.Join(cacheDir(scratch), fmt.Sprintf("%x%s", sum[:12], suffix))
	if now := time.Now(); os.Chtimes(path, now, now) == nil {
		return path, nil
	}
	linked := filepath.Join(scratch, "program")
	_, err = tool.Output(ctx, append([]string{"build", "-o", linked}, flags...)...)
	if err != nil {
		return "", err
	}
	program, err := os.ReadFile(linked)
	if err != nil {
		return "", err
	}
	if suffix == wasmSuffix {
		program = Compress(program)
	}
	defer prune(filepath.Dir(path))
	return path, atomicfile.Write(path, program, atomicfile.Options{Mode: 0o755})
}

// mutants writes the overlay with all mutants of the catalog.
func (b Builder) mutants(scratch string) (overlay string, err error) {
	names := catalog.Mutants()
	patches := make([]*patch.Patch, len(names))
	for i, name := range names {
		text, err := textfile.ReadFile(filepath.Join(b.Root, name))
		if err == nil {
			patches[i], err = patch.Parse(bytes.NewReader(text))
		}
		if err != nil {
			return "", fmt.Errorf("the mutant %s: %w", name, err)
		}
	}
	overlay, merged, err := patch.Merge(b.Root, scratch, patches)
	if i := slices.Index(merged, false); i >= 0 {
		return "", fmt.Errorf("the mutant %s does not apply, or changes more than the bodies of "+
			"functions", names[i])
	}
	return overlay, err
}

// cacheDir returns the folder for built programs. If the user has no cache, it returns scratch.
func cacheDir(scratch string) string {
	dir, err := gotool.CacheDir()
	dir = filepath.Join(dir, "play")
	if err != nil || os.MkdirAll(dir, 0o755) != nil {
		return scratch
	}
	return dir
}

// prune removes the programs that were not used for a day.
func prune(dir string) {
	entries, _ := os.ReadDir(dir) // old programs that are not removed do no harm
	for _, e := range entries {
		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > 24*time.Hour {
			os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}

// Compress gzips a program for a site, since many web hosts would serve it uncompressed.
func Compress(program []byte) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestCompression) // the level is valid
	_, _ = w.Write(program)                               // a buffer does not fail
	_ = w.Close()
	return b.Bytes()
}

// loader returns the toolchain's script that runs its WebAssembly.
func loader(ctx context.Context, tool gotool.Tool) ([]byte, error) {
	root, err := tool.Output(ctx, "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Join(root, "lib", "wasm", "wasm_exec.js"))
}
