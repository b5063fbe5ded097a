package site

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/play/catalog"
)

// Paths of the playground's files within the website.
const (
	PagePath           = "play/index.html"
	ManifestPath       = "play/labs.json"     // describes the labs and names their programs
	LoaderPath         = "play/wasm_exec.js"  // Go's script for running WebAssembly programs
	StudentProgramPath = "play/labs-own.wasm" // the program that contains the user's own Raft
)

const wasmSuffix = ".wasm.gz"

// ProgramPath returns the path of the WebAssembly program for part, a key of [catalog.Programs].
func ProgramPath(part string) string { return "play/labs-" + part + wasmSuffix }

// VersionedProgramPath is like [ProgramPath], but adds a hash of the program to the path. This
// keeps browsers from using an outdated copy from their cache.
func VersionedProgramPath(part string, program []byte) string {
	const hashDigits = 12
	return ProgramPath(part + "-" + sha256Hex(program)[:hashDigits])
}

// PlaygroundFiles returns the playground's page and the solutions of the labs' challenges, read
// from the source tree at root. The caller must add the manifest, the loader and the programs.
func PlaygroundFiles(root string, labs []*catalog.Lab, lang words.Language) (Files, error) {
	checkTexts, err := loadCheckTexts(root)
	if err != nil {
		return nil, err
	}
	pageFiles, err := playpage.Files(checkTexts)
	if err != nil {
		return nil, err
	}

	files := Files{}
	for name, content := range pageFiles {
		files["play/"+name] = content
	}
	files[PagePath] = WithLanguage(files[PagePath], lang)

	for _, lab := range labs {
		for _, setup := range lab.Setups {
			if !setup.IsChallenge() {
				continue
			}
			solution, err := os.ReadFile(solutionPath(root, lab, &setup))
			if err != nil {
				return nil, err
			}
			files["play/"+lab.SolutionFile(&setup)] = solution
		}
	}
	return files, nil
}

// solutionPath returns the path in the source tree of the saved session that solves a challenge.
func solutionPath(root string, lab *catalog.Lab, setup *catalog.Setup) string {
	return filepath.Join(root, "main/lab/internal/play/playgrounds", lab.SolutionFile(setup))
}

// WithLanguage sets the language that a bilingual HTML page shows initially. If lang is "",
// the page is returned unchanged.
func WithLanguage(page []byte, lang words.Language) []byte {
	if lang == "" {
		return page
	}
	return bytes.Replace(page, []byte("<html"), fmt.Appendf(nil, "<html data-lang=%q", lang), 1)
}

// ReferenceManifest returns the contents of labs.json for the reference implementations. programs
// maps each key of [catalog.Programs] to the path of its program.
func ReferenceManifest(programs map[string]string) ([]byte, error) {
	manifest := catalog.NewManifest(catalog.Labs)
	manifest.ProgramFiles = map[string]string{}
	for part, file := range programs {
		manifest.ProgramFiles[part] = path.Base(file)
	}
	return json.Marshal(manifest)
}

// StudentManifest returns the contents of labs.json for the user's own Raft. code maps the paths
// of the user's source files to their contents, so that the page can quote from them.
func StudentManifest(code map[string]string) ([]byte, error) {
	manifest := catalog.NewManifest([]*catalog.Lab{catalog.StudentRaft})
	manifest.WasmFile = path.Base(StudentProgramPath)
	manifest.IsStudentCode = true
	manifest.SourceFiles = code
	return json.Marshal(manifest)
}
