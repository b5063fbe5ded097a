package doctest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

const output = "head\n\na  1.5 \n  b  2\nhead\nend\n"

func TestTrueQuotesPass(t *testing.T) {
	for _, markdown := range []string{
		"    cmd -n 4\n\n    head\n    a  1.5\n      b  2\n    head\n    end\n\nProse.",
		"    $ cmd -n 4   # why\r\n    …\r\n    head\r\n    end\r\n    $ other\r\n    more",
		"```console\n$ cmd -n 4\n…\nhead\na …5\n  …\n```\nProse.",
		"- item\n\n      cmd -n 4\n      head\n      …\n\n  Prose.\n\n    cmd -n 4",
	} {
		require.NoError(t, check(markdown, "cmd -n 4", output), markdown)
	}
}

func TestFalseQuotesFail(t *testing.T) {
	for markdown, want := range map[string]string{
		"    cmd\n    head\n    a  1.6\n    …":   `line 3: the command does not print "a  1.6"`,
		"    cmd\n    head\n    a  1\n    …":     "line 3",
		"    cmd\n    h..d\n    …":               "line 2",
		"    cmd\n    a  1.5\n    …":             "line 2",
		"    cmd\n    head…end":                  "line 2",
		"    cmd\n    …\n    end\n    …\n    a…": "line 5",
		"    cmd\n    head":                      `goes on with "a  1.5"`,
		"\tcmd\n\t…\n\tend\n\t$ cmd\n\twrong":    "line 5",
		"    cmd\n    …":                         "no code block",
		"    cmd -v\n    head\n    …":            "no code block",
		"cmd\nhead\n…":                           "no code block",
	} {
		require.ErrorContains(t, check(markdown, "cmd", output), want, markdown)
	}
}
