package patch

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/textfile"
)

// SelectorEnvVar is the environment variable that activates one patch in a binary built with
// [Merge]. Its value is the number of the patch, counting from 1. If it is unset, the original
// code runs.
const SelectorEnvVar = "LAB_PATCH"

// selectorFormat is the source of a file that is added to each patched package. Its arguments are
// the package name and the name of the environment variable.
const selectorFormat = `package %s

import (
	"os"
	"strconv"
)

var labPatch, _ = strconv.Atoi(os.Getenv(%q))
`

// Merge combines many patches into one overlay, so that a single build serves them all. Each
// patched function selects its body at run time, according to [SelectorEnvVar]:
//
//	func f() int {
//		if labPatch == 1 { /* the body according to patch 1 */ }
//		if labPatch == 4 { /* the body according to patch 4 */ }
//		/* the original body */
//	}
//
// merged[i] reports whether patches[i] is included. A patch is left out if it does not apply, or
// if it changes anything but function bodies and imports. File names in the patches are relative
// to root. The merged files are written into outDir, and overlay is the path of the JSON file for
// "go build -overlay".
func Merge(root, outDir string, patches []*Patch) (overlay string, merged []bool, err error) {
	originals := map[string]string{}
	versions := make([]map[string]string, len(patches))
	for i, patch := range patches {
		texts, err := patch.patchedTexts(root)
		if err != nil {
			continue
		}
		versions[i] = texts
		for path := range texts {
			original, _ := textfile.ReadFile(path) // missing if the patch adds the file
			originals[path] = string(original)
		}
	}

	texts, merged := MergeTexts(originals, versions)
	overlay, err = writeOverlay(texts, outDir)
	return overlay, merged, err
}

// MergeTexts is like [Merge], but works in memory on patches that have already been applied.
// versions[i] contains the files that patch i changed, or is nil to leave the patch out. The
// result texts contains the files for the overlay. All maps are from file path to contents.
func MergeTexts(originals map[string]string, versions []map[string]string) (
	texts map[string]string, merged []bool) {
	files := map[string]*mergedFile{}
	for i, version := range versions {
		ok := mergePatch(files, originals, version, i+1)
		merged = append(merged, ok)
	}

	texts = map[string]string{}
	for path, file := range files {
		texts[path] = file.render()
		selectorFile := filepath.Join(filepath.Dir(path), "lab_patch.go")
		texts[selectorFile] = fmt.Sprintf(selectorFormat, file.original.pkgName, SelectorEnvVar)
	}
	return texts, merged
}

// mergePatch adds the changed files of one patch, given as version, to files. It reports whether
// the patch could be merged. If not, none of its changes are added.
func mergePatch(files map[string]*mergedFile, originals, version map[string]string,
	patchNumber int) bool {
	if version == nil {
		return false
	}

	patchedFiles := map[string]*outline{}
	for path, text := range version {
		if files[path] == nil {
			original, err := parseOutline(originals[path])
			if err != nil {
				return false
			}
			files[path] = &mergedFile{path: path, original: original, branches: map[int]string{}}
		}
		patched, err := parseOutline(text)
		if err != nil || patched.skeleton != files[path].original.skeleton {
			return false
		}
		patchedFiles[path] = patched
	}

	for path, patched := range patchedFiles {
		files[path].add(patched, patchNumber)
	}
	return true
}

// A mergedFile accumulates the changes that all patches make to one Go file.
type mergedFile struct {
	path       string
	original   *outline
	newImports []string       // import specs that only patches have
	branches   map[int]string // the if statements to prepend, keyed by index in original.bodies
}

// add records the function bodies and imports in which patched differs from the original.
func (f *mergedFile) add(patched *outline, patchNumber int) {
	for i, body := range patched.bodies {
		if body.text == f.original.bodies[i].text {
			continue
		}
		f.branches[i] += fmt.Sprintf("if labPatch == %d {%s%s}\n",
			patchNumber, body.lineDirective(f.path), body.asNestedBlock(patchNumber))
	}
	for _, spec := range patched.imports {
		if !slices.Contains(f.original.imports, spec) && !slices.Contains(f.newImports, spec) {
			f.newImports = append(f.newImports, spec)
		}
	}
}

// render returns the source of the merged file. Line directives preserve the line numbers of every
// version of a body.
func (f *mergedFile) render() string {
	src := f.original.text
	next := f.original.pkgClauseEnd // the first byte of src that is not yet written

	var out strings.Builder
	out.WriteString(src[:next])
	for _, spec := range f.newImports {
		out.WriteString("; import " + spec)
	}
	for i, body := range f.original.bodies {
		if f.branches[i] == "" {
			continue
		}
		out.WriteString(src[next:body.offset])
		out.WriteString(f.branches[i])
		out.WriteString(body.lineDirective(f.path))
		next = body.offset
	}
	out.WriteString(src[next:])
	return out.String()
}
