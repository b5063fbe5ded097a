package contract

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDifference(t *testing.T) {
	long, wide := strings.Repeat("0123456789", 5), strings.Repeat("值", 20)
	for _, c := range []struct {
		got, want any
		says      string
	}{
		{"short", "other", ""},
		{long, long, ""},
		{long + "a" + long, long + "b",
			`50): "…0123456789a01234567890…" instead of "…0123456789b"`},
		{long, long + "lost", `50): "…0123456789" instead of "…0123456789lost"`},
		{"", long, `0): "" instead of "012345678901…"`},
		{wide + "值", wide + "倾", `62): "…值值值值" instead of "…值值值倾"`},
		{long + `"a"`, long + "\"\xff\n", "51): `…123456789\"a\"` instead of " +
			`"…123456789\"\xff\n"`},
		{[]string{long, "a"}, []string{long}, `51): "…0123456789 a]" instead of "…0123456789]"`},
	} {
		if c.says != "" {
			c.says = "First difference (offset " + c.says + ".\n"
		}
		require.Equal(t, c.says, Difference(c.got, c.want).String())
	}
}
