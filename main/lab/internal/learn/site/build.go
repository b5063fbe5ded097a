// Package site builds the playgrounds' program, and makes the files of a static site around it. A
// [Store] keeps what takes long to make, and a [Server] makes it when a browser asks for it.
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

const programPackage = "6.824/main/lab/internal/play/program"

// Browser is the environment in which the go command builds for the browser.
var Browser = []string{"GOOS=js", "GOARCH=wasm"}

// Builder builds the program: the references, and beside them the challenges' mutants.
type Builder struct {
	Tool    gotool.Tool
	Root    string // of the source tree
	Scratch string // a directory for temporary files
}

// Native returns the path of the program for this machine.
func (b Builder) Native(ctx context.Context) (string, error) {
	program, err := Store{Root: b.Root}.Get(ctx, "native", func() ([]byte, error) {
		return b.build(ctx, b.Tool.In(b.Root))
	})
	if err != nil {
		return "", err
	}
	path := filepath.Join(b.Scratch, "play.exe")
	return path, atomicfile.Write(path, program, atomicfile.Options{Mode: 0o755})
}

// Wasm returns one of the [catalog.Parts] for the browser. It names no path of this machine, and
// is gzipped, since many web hosts would serve it uncompressed.
func (b Builder) Wasm(ctx context.Context, part string, p *Progress) ([]byte, error) {
	flags := []string{"-trimpath", "-tags=lab_noquotes,part,part_" + part}
	for _, packages := range notInlined {
		flags = append(flags, "-gcflags="+packages+"=-l")
	}
	program, err := b.build(ctx, b.Tool.In(b.Root, Browser...), flags...)
	if err != nil {
		return nil, err
	}
	p.Set(Step{Doing: Linking})
	var zipped bytes.Buffer
	w, _ := gzip.NewWriterLevel(&zipped, gzip.BestCompression) // the level is valid
	_, _ = w.Write(program)                                    // a buffer does not fail
	err = w.Close()
	return zipped.Bytes(), err
}

// notInlined has the packages that are compiled without inlining, which makes a download about 4%
// smaller. The network, Raft and the ledger are compiled as usual.
var notInlined = []string{
	"6.824/labrpc/labtest/...", "6.824/...test", "6.824/raft/rafttest/...",
	"6.824/raft/internal/rules", "6.824/main/lab/internal/play/...", "6.824/raft/rsm/...",
	"6.824/kvraft...", "6.824/shard...", "6.824/mr",
	"github.com/google/go-cmp/...", "html/template", "text/template/...",
}

func (b Builder) build(ctx context.Context, tool gotool.Tool, flags ...string) ([]byte, error) {
	scratch, err := os.MkdirTemp(b.Scratch, "play-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	overlay, err := b.mutants(scratch)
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

// ReadLoader returns the [Loader] of the toolchain that builds the tree at root.
func ReadLoader(ctx context.Context, root string) ([]byte, error) {
	tool, err := gotool.Find()
	if err != nil {
		return nil, err
	}
	goroot, err := tool.InOurs(root).Output(ctx, "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Join(goroot, "lib", "wasm", "wasm_exec.js"))
}
