package skeleton

import (
	"bytes"
	"go/scanner"
	"go/token"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/words"
)

// tokens returns Go code without its layout and its comments, but with its directives.
func tokens(code []byte) (all []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), code, nil, scanner.ScanComments)
	for _, tok, lit := s.Scan(); tok != token.EOF; _, tok, lit = s.Scan() {
		if tok != token.COMMENT || strings.HasPrefix(lit, "//go:") {
			all = append(all, tok.String()+lit)
		}
	}
	return all
}

func TestChineseSkeletonsHaveTheSameCode(t *testing.T) {
	for _, lab := range Labs() {
		english, err := readCodeFiles(lab, words.English)
		require.NoError(t, err)
		chinese, err := readCodeFiles(lab, words.Chinese)
		require.NoError(t, err)
		require.Len(t, chinese, len(english))
		assert.False(t, maps.EqualFunc(english, chinese, bytes.Equal), "%s has no Chinese", lab)
		for name := range english {
			if path.Ext(name) == ".go" {
				assert.Equal(t, tokens(english[name]), tokens(chinese[name]), "%s/%s", lab, name)
			}
		}
	}
}

func TestReadmeIsInTheModulesLanguage(t *testing.T) {
	headings := map[words.Language]string{words.English: "## Part 3A", words.Chinese: "## 3A 部分"}
	for begun, remembered := range map[words.Language]words.Language{"": "",
		words.Chinese: words.Chinese} {
		dir := t.TempDir()
		require.NoError(t, WriteIn(begun, "raft1", dir, root))
		got, err := LanguageOf(dir)
		require.NoError(t, err)
		require.Equal(t, remembered, got)
		require.Equal(t, Readme, ReadmeIn(dir, begun))
		for lang, heading := range headings {
			text, err := os.ReadFile(filepath.Join(dir, ReadmeIn(dir, lang)))
			require.NoError(t, err)
			require.True(t, strings.Contains(string(text), heading), heading)
			require.Empty(t, regexp.MustCompile(`<!--|2[A-D]\b|\(lab:`).FindString(string(text)))
		}
	}
}

func TestLanguageFileAsEditorsSaveIt(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, LanguageFile)
	for text, want := range map[string]words.Language{
		"\ufeffzh\r\n":                   words.Chinese,
		"\xff\xfez\x00h\x00\r\x00\n\x00": words.Chinese, // echo in Windows PowerShell
		"chinese":                        "",
		"\x00\x00\x00":                   "",
	} {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
		got, err := LanguageOf(dir)
		assert.Equal(t, want, got, "%q", text)
		if want == "" {
			assert.ErrorContains(t, err, file, "%q", text)
		} else {
			assert.NoError(t, err, "%q", text)
		}
	}
	require.NoError(t, os.Remove(file))
	require.NoError(t, os.Mkdir(file, 0o755))
	_, err := LanguageOf(dir)
	require.ErrorContains(t, err, "must be a file")
}

func TestDirectives(t *testing.T) {
	const owner = "<!-- passage: p -->\n\nShared.\n\n<!-- only: lock -->\n\nOf the lock.\n\n" +
		"<!-- end -->\n<!-- end -->\n\n`a[i](j)`, [code](a.go), [next](lab:lock)\n"
	expanded := func(lab, lock string, m destination) string {
		blocks, err := readAssignment(fstest.MapFS{assignmentPath("kvsrv"): {Data: []byte(owner)},
			assignmentPath("lock"): {Data: []byte(lock)}}, lab)
		if err != nil {
			return err.Error()
		}
		return strings.Join(renderer{destination: m, lab: lab}.render(blocks), "|")
	}
	require.Equal(t, "Shared.|`a[i](j)`, [code](a.go), next", expanded("kvsrv", "", destination{}))
	require.Equal(t, "Shared.|`a[i](j)`, code, [next](lock.html)",
		expanded("kvsrv", "", destination{isSite: true}))
	for text, want := range map[string]string{
		"<!-- include: kvsrv/p -->\r\n": "Shared.|Of the lock.",
		"<!-- include: kvsrv/q -->":     `:1: kvsrv has no passage "q"`,
		"<!-- only: lock -->":           "only has no end",
		"<!-- end -->":                  `unexpected "end"`,
		"Text <!-- only: lock -->":      "must be one directive",
		"<!-- see: scene raft/x -->":    "`lab play raft/x`",

		"<!-- passage: p -->\n<!-- include: lock/p -->\n<!-- end -->": "includes itself",
	} {
		assert.Contains(t, expanded("lock", text, destination{}), want)
	}
}
