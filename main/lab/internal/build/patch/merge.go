package patch

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/textfile"
)

// Chosen is the environment variable that chooses a patch in a binary built with [Merge], by its
// place among the patches, from 1 on. Without it, the binary works as if there were none.
const Chosen = "LAB_PATCH"

// Merge writes an overlay with many patches, which takes one build instead of one per patch. A
// patched function gets the bodies of all patches beside its own, and each process runs those of
// the patch that it has chosen. merged reports which patches are in the overlay: those that apply,
// and change nothing but the bodies of functions, and imports. For root, scratch and the overlay
// see [Patch.Overlay].
func Merge(root, scratch string, patches []*Patch) (overlay string, merged []bool, err error) {
	originals := map[string]string{}
	versions := make([]map[string]string, len(patches))
	for i, p := range patches {
		if texts, err := p.texts(root); err == nil {
			versions[i] = texts
		}
		for path := range versions[i] {
			original, _ := textfile.ReadFile(path) // there is none if the patch adds the file
			originals[path] = string(original)
		}
	}
	texts, merged := MergeTexts(originals, versions)
	overlay, err = writeOverlay(texts, scratch)
	return overlay, merged, err
}

// MergeTexts is [Merge] for patches that have been applied: each version has the files that one
// patch has changed, or is nil. It returns the files of the overlay. All maps go by path.
func MergeTexts(originals map[string]string, versions []map[string]string) (
	texts map[string]string, merged []bool) {
	files := map[string]*source{}
	for i, version := range versions {
		merged = append(merged, version != nil && merge(files, originals, version, i+1))
	}
	texts = map[string]string{}
	for path, s := range files {
		texts[path] = s.merged(path)
		texts[filepath.Join(filepath.Dir(path), "lab_patch.go")] = fmt.Sprintf(`package %s

import (
	"os"
	"strconv"
)

var labPatch, _ = strconv.Atoi(os.Getenv(%q))
`, s.pkg, Chosen)
	}
	return texts, merged
}

// merge adds the n-th patch to files, unless it changes more than bodies and imports. texts are
// the patched files. It reports whether it did.
func merge(files map[string]*source, originals, texts map[string]string, n int) bool {
	patched := map[string]*source{}
	for path, text := range texts {
		if files[path] == nil {
			s := parse(originals[path])
			if s == nil {
				return false
			}
			files[path] = s
		}
		patched[path] = parse(text)
		if patched[path] == nil || patched[path].outside != files[path].outside {
			return false
		}
	}
	for path, p := range patched {
		files[path].add(path, p, n)
	}
	return true
}

// source is a Go file.
type source struct {
	text    string
	pkg     string
	clause  int      // offset of the end of the package clause
	imports []string // as they are written
	more    string   // further imports, of patches
	outside string   // the text without imports and bodies
	bodies  []body   // of all functions, in order
}

// body is the body of a function.
type body struct {
	from, to int            // offsets of what is between its braces
	begins   token.Position // as the compiler reports it, so perhaps by a //line directive
	decl     *ast.FuncDecl
	patched  string // statements that run a patch's body instead, if it is chosen
}

// directive returns the comment that gives a copy of the body its lines in the file at path.
func (b body) directive(path string) string {
	return fmt.Sprintf("/*line %s:%d*/", cmp.Or(b.begins.Filename, path), b.begins.Line)
}

// parse parses a Go file. It returns nil if that fails.
func parse(text string) *source {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "", text, parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	at := func(p token.Pos) int { return fset.Position(p).Offset }
	s := &source{text: text, pkg: file.Name.Name, clause: at(file.Name.End())}
	for _, spec := range file.Imports {
		s.imports = append(s.imports, text[at(spec.Pos()):at(spec.End())])
	}
	done := 0
	skip := func(from, to int) {
		s.outside += text[done:from]
		done = to
	}
	for _, decl := range file.Decls {
		switch d := decl.(type) {
		case *ast.GenDecl:
			if d.Tok == token.IMPORT {
				skip(at(d.Pos()), at(d.End()))
			}
		case *ast.FuncDecl:
			if d.Body != nil {
				b := body{from: at(d.Body.Lbrace) + 1, to: at(d.Body.Rbrace),
					begins: fset.Position(d.Body.Lbrace), decl: d}
				skip(b.from, b.to)
				s.bodies = append(s.bodies, b)
			}
		}
	}
	s.outside += text[done:]
	return s
}

// add adds what the n-th patch has made of the file.
func (s *source) add(path string, patched *source, n int) {
	for i, p := range patched.bodies {
		b := &s.bodies[i]
		text := patched.text[p.from:p.to]
		if text == s.text[b.from:b.to] {
			continue
		}
		text = p.nested(text, n)
		if p.decl.Type.Results == nil {
			text += "\nreturn\n"
		}
		b.patched += fmt.Sprintf("if labPatch == %d {%s%s}\n", n, p.directive(path), text)
	}
	for _, spec := range patched.imports {
		if !slices.Contains(s.imports, spec) {
			s.imports = append(s.imports, spec)
			s.more += "; import " + spec
		}
	}
}

// merged returns the file with the bodies of all patches. Positions stay as they are.
func (s *source) merged(path string) string {
	var out strings.Builder
	out.WriteString(s.text[:s.clause] + s.more)
	done := s.clause
	for _, b := range s.bodies {
		if b.patched != "" {
			fmt.Fprintf(&out, "%s%s%s", s.text[done:b.from], b.patched, b.directive(path))
			done = b.from
		}
	}
	out.WriteString(s.text[done:])
	return out.String()
}
