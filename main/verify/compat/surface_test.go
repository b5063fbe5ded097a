package compat

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// This file reduces flags and JSON to lists of facts, which a later version may only extend.

// assertKept checks that there were facts, and that all of them still hold.
func assertKept(t *testing.T, before, after []string, context string) {
	t.Helper()
	assert.NotEmpty(t, before, "nothing to compare: %s", context)
	assert.Empty(t, lost(before, after), "lost: %s", context)
}

func lost(before, after []string) []string {
	facts := slices.Compact(slices.Sorted(slices.Values(before)))
	return slices.DeleteFunc(facts, func(fact string) bool { return slices.Contains(after, fact) })
}

var (
	flagHelp        = regexp.MustCompile(`(?m)^  (-\S+)( \S)?.*(?:\n    \t.*)*`)
	flagDefault     = regexp.MustCompile(`\(default \S+\)$`)
	flagDeclaration = regexp.MustCompile(`flag\.\w+\("[^"]+", [^,]+`)
	commentLine     = regexp.MustCompile(`(?m)^#.*`)
	jsonTag         = regexp.MustCompile(`json:"(\w+)`)
)

// flagsIn returns the flags that package flag has printed, and whether each takes a value.
func flagsIn(help string, withDefaults bool) (facts []string) {
	for _, match := range flagHelp.FindAllStringSubmatch(help, -1) {
		name := match[1]
		if match[2] != "" {
			name += " VALUE"
		}
		facts = append(facts, name)
		if strings.HasSuffix(match[1], "inject") { // that is about its setting for, not the flag
			match[0] = strings.TrimSuffix(match[0], "(default 1m)")
		}
		if withDefaults && match[1] != "-now" { // whose default is the time
			facts = append(facts, name+" "+flagDefault.FindString(match[0]))
		}
	}
	return facts
}

// jsonFields returns the path and type of each field in the JSON values that text begins with.
// It skips comment lines, which the files of shrunk failures have.
func jsonFields(text string) (facts []string) {
	text = commentLine.ReplaceAllString(text, "")
	var visit func(path string, value any)
	visit = func(path string, value any) {
		facts = append(facts, path)
		switch value := value.(type) {
		case nil:
		case map[string]any:
			for name, field := range value {
				visit(path+"."+name, field)
			}
		case []any:
			for _, element := range value {
				visit(path+"[]", element)
			}
		default:
			facts = append(facts, fmt.Sprintf("%s %T", path, value))
		}
	}
	for decoder := json.NewDecoder(strings.NewReader(text)); ; {
		var value any
		if decoder.Decode(&value) != nil {
			return facts
		}
		visit("", value)
	}
}

// jsonTags returns package.Type.name for each JSON tag in a source tree, outside of tests.
func jsonTags(t *testing.T, tree fs.FS) (facts []string) {
	t.Helper()
	require.NoError(t, fs.WalkDir(tree, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") ||
			strings.Contains(path, "/testdata/") {
			return err
		}
		source, err := fs.ReadFile(tree, path)
		if err != nil || !jsonTag.Match(source) {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, source, 0)
		require.NoError(t, err)
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.TypeSpec); ok {
				declaration := source[spec.Pos()-file.FileStart : spec.End()-file.FileStart]
				for _, tag := range jsonTag.FindAllSubmatch(declaration, -1) {
					facts = append(facts, fmt.Sprintf("%s.%s.%s", file.Name, spec.Name, tag[1]))
				}
			}
		}
		return nil
	}))
	return facts
}

func TestLostFlagsAndFieldsAreFound(t *testing.T) {
	flags := func(help string) []string { return flagsIn(help, true) }
	tags := func(source string) []string {
		return jsonTags(t, fstest.MapFS{"p.go": {Data: []byte(source)}})
	}
	const (
		help   = "  -q\tquiet\n  -seeds N\n    \trun N seeds (default 3)\n"
		lines  = `{"seed": 1} {"parts": [{"points": 2}]}`
		source = "package p; type Report struct{ Why string `json:\"why,omitempty\"` }"
	)
	for _, c := range []struct {
		facts                func(string) []string
		text, from, to, want string
	}{
		{flags, help, "-seeds", "-runs", "-seeds VALUE"},
		{flags, help, "-q\t", "-q level\n    \t", "-q"},
		{flags, help, "3", "4", "-seeds VALUE (default 3)"},
		{jsonFields, lines, "points", "score", ".parts[].points"},
		{jsonFields, lines, "1", `"1"`, ".seed float64"},
		{tags, source, "why", "reason", "p.Report.why"},
	} {
		before := c.facts(c.text)
		require.Empty(t, lost(before, before))
		after := c.facts(strings.Replace(c.text, c.from, c.to, 1))
		require.Contains(t, lost(before, after), c.want)
	}
}
