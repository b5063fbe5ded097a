package translation

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

const commented = `//go:debug x=1

package p

// F does
// its work:
//
//   - An item
//     of a list.
//
// Call it:
//
//	F("// no comment")
func F(s string) {
	// Part 2A: one.
	// Part 2B: two.
	s = "// text" // beside
	// Below.
}
`

func TestCommentsAreTranslatedByParagraph(t *testing.T) {
	tree := fstest.MapFS{"p.go.txt": {Data: []byte(commented)}}
	long := strings.Repeat("长", 46)
	d, err := translate(t, tree, "p.go.txt", "F 干活：", long+"项。", "调用：",
		"2A：一。", "2B：二。", "旁边", "下面。")
	require.NoError(t, err)
	require.NotContains(t, d.TranslationFile(), "func F", "the code exists once")
	tree["p.zh.go.txt"] = &fstest.MapFile{Data: []byte(d.TranslationFile())}
	tree["p.go.txt"].Data = []byte(strings.Replace(commented, "Below", "Changed", 1))
	code, err := ChineseCode(tree, "p.go.txt")
	require.NoError(t, err)
	require.Equal(t, strings.NewReplacer("F does\n// its work:", "F 干活：",
		"An item", long, "of a list.", "项。", "Part 2A: one.", "2A：一。",
		"Part 2B: two.", "2B：二。", "Call it:", "调用：", "beside", "旁边",
		"Below", "Changed").Replace(commented), string(code))
}
