package course

import (
	"go/parser"
	"go/token"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWhatNeedsTheClock(t *testing.T) {
	for code, want := range map[string]string{
		"for f() {}":                                          "Turn",
		"for { select { case <-c: default: } }":               "Turn",
		"for i := 0; !done(); i++ { continue }":               "Turn",
		"for !ok { ok = f() }":                                "Turn",
		"again: if f() { goto again }":                        "Turn",
		"for i := 0; i < n; i++ {}":                           "",
		"for rf.applied < n { rf.applied += 1 }":              "",
		"for len(q) > 0 { q = q[1:] }":                        "",
		"time.Sleep(d)":                                       "Late",
		"<-time.After(d)":                                     "Late",
		"time := f(); _ = time.After(d)":                      "",
		"id = time.Now().UTC().UnixNano()":                    "Distinct(1,",
		"now := time.Now(); id = now.UnixMicro()":             "Distinct(1000,",
		"now := time.Now(); last, id = now, now.Nanosecond()": "",
		"id = time.Now().UnixNano() - epoch.UnixNano()":       "Distinct(1,",
		"rf.heard = time.Now()":                               "",
		"}; func MakeClerk() { id = time.Now().String()":      "Distinct(1000,",
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "",
			"package p; import \"time\"; func f() { "+code+" }", 0)
		require.NoError(t, err)
		added := ""
		for _, e := range new(moduleWriter).clockEdits("/src/raft", file) {
			added += e.Text
		}
		require.Contains(t, added, want, code)
		require.Equal(t, want == "", added == "", code)
		require.Empty(t, new(moduleWriter).clockEdits("/copy/labrpc/loop", file), code)
	}
}
