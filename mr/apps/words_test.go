package apps

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The course's rule for words splits them at combining marks, and the output must equal its own.
func TestCombiningMarksEndAWord(t *testing.T) {
	for _, name := range []string{"wc", "indexer"} {
		mapf, _ := functions(t, name)
		var keys []string
		for _, pair := range mapf("file", "na\u00efve nai\u0308ve हिन्दी") {
			keys = append(keys, pair.Key)
		}
		require.Equal(t, []string{"na\u00efve", "nai", "ve", "ह", "न", "द"}, keys, name)
	}
}

// Whatever the files are called, an entry of the index is one line, from which the names can be
// parsed.
func TestIndexOfAnyNames(t *testing.T) {
	names := []string{"a.txt", "b,c.txt", "new\nline", `"quoted"`, `in "the" middle`, "caf\xe9",
		`back\slash`}
	var values []string
	for _, name := range names {
		_, err := indexer.CallMap(name, "word word", func(key, value string) {
			require.Equal(t, "word", key)
			values = append(values, value)
		})
		require.NoError(t, err)
	}
	line, _, err := indexer.CallReduce("word", slices.Values(values))
	require.NoError(t, err)
	require.NotContains(t, line, "\n")
	count, list, _ := strings.Cut(line, " ")
	require.Equal(t, strconv.Itoa(len(names)), count)
	var got []string
	for list != "" {
		name, err := strconv.QuotedPrefix(list)
		if err == nil && list[0] == '"' {
			list = strings.TrimPrefix(list[len(name):], ",")
			name, err = strconv.Unquote(name)
			require.NoError(t, err)
		} else {
			name, list, _ = strings.Cut(list, ",")
		}
		got = append(got, name)
	}
	require.ElementsMatch(t, names, got)
}
