package translation

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/words"
)

const root = "../../../../.."

// eachFile calls visit with the repository's files that have an extension.
func eachFile(t *testing.T, ext string, visit func(name, text string)) {
	names, err := findFiles(os.DirFS(root), ext)
	require.NoError(t, err)
	for _, name := range names {
		if !strings.HasSuffix(name, "_test.go") {
			text, err := readFile(os.DirFS(root), name)
			require.NoError(t, err)
			visit(name, text)
		}
	}
}

func TestShortTextsAreTranslated(t *testing.T) {
	all := words.Catalog{}
	eachFile(t, CatalogExt, func(name, text string) {
		assert.NoError(t, all.Add(text), name)
		stamped, err := StampCatalog(text, false)
		assert.NoError(t, err, name)
		assert.True(t, stamped == text, "a text has changed: go run ./main/lab/translate %s", name)
	})
	for ext, use := range map[string]*regexp.Regexp{
		".js":   regexp.MustCompile(`(?:\bsay\(\s*|'data-say[a-z-]*': )['"]([^'"]+)['"]\s*[,)}]`),
		".html": regexp.MustCompile(`(?:data-say[a-z-]*=|\{\{text )"([^"{]+)"`),
		".go":   regexp.MustCompile(`(?:\.Say\([\w.]+,\s*|textElement\()"([^"]+)"[,)]`),
	} {
		eachFile(t, ext, func(name, text string) {
			for _, m := range use.FindAllStringSubmatch(text, -1) {
				assert.True(t, all.Has(m[1]), "%s uses the unknown key %s", name, m[1])
			}
		})
	}
}

func TestStampsRefuseWhatIsNotTranslated(t *testing.T) {
	stamped, err := StampCatalog("a.b\n  en: Crash {node}\n  zh: 让 {node} 崩溃\n", false)
	require.NoError(t, err)
	for _, c := range []struct{ old, new, want string }{
		{"Crash", "Pause", "line 1: a.b has changed in English only"},
		{"让 {node}", "让 {nod}", "placeholders [node] in English, but [nod] in Chinese"},
		{"  zh: 让 {node} 崩溃\n", "", "a.b has no translation"},
	} {
		_, err := StampCatalog(strings.Replace(stamped, c.old, c.new, 1), false)
		require.ErrorContains(t, err, c.want)
	}
	_, err = StampCatalog(strings.Replace(stamped, "Crash", "Kill", 1), true)
	require.NoError(t, err, "-same")
	_, err = StampCatalog(strings.NewReplacer("Crash", "Pause", "崩溃", "暂停").Replace(stamped),
		false)
	require.NoError(t, err, "both have changed")
}
