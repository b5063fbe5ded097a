package instrument

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMarks(t *testing.T) {
	mark := regexp.MustCompile(` labcover\.Mark\(\d+\); `)
	for body, want := range map[string]string{
		"if a {g()} else if b {g()} else {}": "if a {•g()} else if b {•g()} else {•}",
		"switch {\ncase a:return\ndefault:}": "switch {\ncase a:•return\ndefault:•}",
		"for range a {g(func() {})}":         "for range a {•g(func() {•})}",
		"if a {return}\ng()":                 "if a {•return}\n•g()",
		// The line has run even if g has not.
		"if a {return}; g()": "if a {•return}; g()",
		// The jump would miss a mark before the label.
		"if a {goto L}\nL: g()": "if a {•goto L}\nL: g()",
	} {
		const head = "package p\nfunc f() {"
		blocks := []Block{{}} // of another package
		changed, err := Package(map[string][]byte{"a.go": []byte(head + body + "; g()}")},
			&blocks, Notes)
		require.NoError(t, err)
		text := string(changed["a.go"])
		require.Contains(t, text, "func f() { labcover.Mark(1); ")
		require.Len(t, blocks, 2+strings.Count(want, "•"))
		text = regexp.MustCompile(`labstall\.(Pass\(.*?\); |If\(.*?, (a|b)\))`).
			ReplaceAllString(text, "$2")
		require.Contains(t, mark.ReplaceAllString(text, "•"), "{•"+want+"; g()}")
	}
}
