// Package site builds the playground's WebAssembly programs and the static website around them.
// Some files take a long time to generate. A [Store] caches these files, and a [Server] generates
// them when a browser first requests them.
package site

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/internal/atomicfile"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/patch"
	"6.824/main/lab/internal/play/catalog"
)

// programPackage is the main package of the playground's program.
const programPackage = "6.824/main/lab/internal/play/program"

// BrowserEnv holds the environment variables that make the go command build for a browser.
var BrowserEnv = []string{"GOOS=js", "GOARCH=wasm"}

// A Builder compiles the playground's program. The program contains the reference implementations,
// and also the mutants (deliberately buggy variants) that the playground's challenges use.
type Builder struct {
	Tool    gotool.Tool
	Root    string // root of the source tree
	Scratch string // directory for temporary files
}

// BuildNative builds the program for this machine, or takes it from the cache. It returns the path
// of the executable, which is in b.Scratch.
func (b Builder) BuildNative(ctx context.Context) (string, error) {
	program, err := Store{Root: b.Root}.Get(ctx, "native", func() ([]byte, error) {
		return b.build(ctx, b.Tool.In(b.Root))
	})
	if err != nil {
		return "", err
	}
	path := filepath.Join(b.Scratch, "play.exe")
	return path, atomicfile.Write(path, program, atomicfile.Options{Mode: 0o755})
}

// BuildWasm builds the program for the browser, with only the labs listed under the key part in
// [catalog.Programs]. The result contains no file paths of this machine. It is compressed with
// gzip, because many web hosts would serve it uncompressed.
func (b Builder) BuildWasm(ctx context.Context, part string, progress *Progress) ([]byte, error) {
	// The tag lab_noquotes omits the code that quotes source lines in failure reports, and
	// lab_notests the runner of go test. The tags part and part_NAME select the labs.
	flags := []string{"-trimpath", "-tags=lab_noquotes,lab_notests,part,part_" + part}
	flags = append(flags, "-gcflags=all=-l")
	for _, pattern := range inlinedPackages {
		flags = append(flags, "-gcflags="+pattern+"=") // The last pattern that matches decides.
	}
	program, err := b.build(ctx, b.Tool.In(b.Root, BrowserEnv...), flags...)
	if err != nil {
		return nil, err
	}

	progress.Set(Step{Activity: Linking}) // compression is reported as part of linking
	var compressed bytes.Buffer
	writer, err := gzip.NewWriterLevel(&compressed, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	if _, err := writer.Write(program); err != nil {
		return nil, err
	}
	err = writer.Close()
	return compressed.Bytes(), err
}

// inlinedPackages have the inner loops: the runtime, the encoder, the simulated network and Raft's
// core, and the ledger and the protocols with their signatures and harnesses. All other packages
// are compiled without inlining, which makes a download smaller.
var inlinedPackages = []string{
	"runtime", "internal/...", "sync/...", "math", "math/bits", "encoding/binary", "unicode/utf8",
	"crypto/internal/...", "6.824/labgob", "6.824/labrpc", "6.824/labrpc/loop", "6.824/raft",
	"6.824/raft/consensus", "6.824/pow/...", "6.824/main/agreement/...",
}

// build compiles the program with the given additional flags, and returns the binary.
func (b Builder) build(ctx context.Context, tool gotool.Tool, flags ...string) ([]byte, error) {
	scratch, err := os.MkdirTemp(b.Scratch, "play-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	overlay, err := b.writeMutantOverlay(scratch)
	if err != nil {
		return nil, err
	}
	linked := filepath.Join(scratch, "program")
	flags = append(flags, "-overlay", overlay, "-buildvcs=false", "-ldflags=-s -w", programPackage)
	if err := tool.Build(ctx, linked, flags...); err != nil {
		return nil, err
	}
	return os.ReadFile(linked)
}

// writeMutantOverlay applies the patches of all mutants to copies of the sources in the directory
// scratch. It returns the file to pass to "go build -overlay". The resulting program selects a
// mutant at run time; see [patch.Merge].
func (b Builder) writeMutantOverlay(scratch string) (string, error) {
	names := catalog.Mutants()
	var patches []*patch.Patch
	for _, name := range names {
		mutant, err := readPatch(filepath.Join(b.Root, name))
		if err != nil {
			return "", fmt.Errorf("the mutant %s: %w", name, err)
		}
		patches = append(patches, mutant)
	}

	overlay, isMerged, err := patch.Merge(b.Root, scratch, patches)
	if i := slices.Index(isMerged, false); i >= 0 {
		return "", fmt.Errorf("the mutant %s does not apply, or changes more than the bodies of "+
			"functions", names[i])
	}
	return overlay, err
}

func readPatch(file string) (*patch.Patch, error) {
	text, err := textfile.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return patch.Parse(bytes.NewReader(text))
}

// ReadLoader returns wasm_exec.js, the script that runs a Go program in a browser. The script
// comes from the Go toolchain that builds the source tree at root.
func ReadLoader(ctx context.Context, root string) ([]byte, error) {
	tool, err := gotool.Find()
	if err != nil {
		return nil, err
	}
	goroot, err := tool.InIsolatedModule(root).Output(ctx, "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Join(goroot, "lib", "wasm", "wasm_exec.js"))
}
