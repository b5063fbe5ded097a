package format

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCheckJSON(t *testing.T) {
	for _, known := range []string{`{"v":2}`, `{"v":1}`, `{}`, `{"v":"3"}`, `[3]`, `{"v":3`} {
		require.NoError(t, CheckJSON("file", []byte(known), "v", 2), known)
	}
	require.ErrorIs(t, CheckJSON("file", []byte(`{"a":[],"v":3}`), "v", 2), ErrNewer)
}

func TestChangedLayoutNeedsNewVersion(t *testing.T) {
	type in[T any] = struct{ M map[string][]*T }
	v1 := in[struct{ A, B int }]{}
	t.Chdir(t.TempDir())
	require.ErrorContains(t, CheckLayout(1, v1), Layout(v1))
	require.NoError(t, os.Mkdir("testdata", 0o755))
	require.NoError(t, os.WriteFile("testdata/layout-v1.txt", []byte(Layout(v1)), 0o644))
	require.NoError(t, CheckLayout(1, in[struct{ A, _, B int }]{}))
	type list struct{ A *list }
	for _, changed := range []any{in[struct{ A, New, B int }]{}, in[struct{ B, A int }]{},
		in[struct{ A, B uint }]{}, in[list]{}} {
		require.ErrorContains(t, CheckLayout(1, changed), "add a version")
	}
}
