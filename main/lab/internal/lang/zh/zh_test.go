package zh

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/zh/keys"
)

func TestTheCatalogsFitTheSource(t *testing.T) {
	p, err := Open(os.DirFS("../../../../.."))
	require.NoError(t, err)
	if err := p.Check(); err != nil {
		t.Errorf("%v\nSee main/docs/dev/translating.md.", err)
	}

	bareSection := regexp.MustCompile(`^(§|Theorem|Fig|Phase|step)`)
	for _, key := range p.keys {
		if key.Role == keys.Paper && bareSection.MatchString(key.Text) {
			t.Errorf("%s:%d: %q does not name its paper", key.File, key.Line, key.Text)
		}
	}
}

func TestFor(t *testing.T) {
	m := contract.Join("; ", contract.Say("leads term %d", 2), contract.Say("crashes"))
	require.Equal(t, "成为任期 2 的领导者；崩溃", m.In(For(words.Chinese)))
	require.Equal(t, "leads term 2; crashes", m.In(For(words.English)))
}

func TestAllKindsHaveChinese(t *testing.T) {
	kinds := fault.Kinds()
	for k := labrpc.Sent; k <= labrpc.Failed; k++ {
		kinds = append(kinds, k.String())
	}
	for _, kind := range kinds {
		require.NotEmpty(t, For(words.Chinese)[kind], kind)
	}
}

// project returns a project with a function that has this body, and two catalogs.
func project(t *testing.T, body, own, other string) *Project {
	p, err := Open(fstest.MapFS{
		"labrpc/labtest/contract/c.go": {Data: []byte(`package contract
			func Say(format string, args ...any) {}`)},
		"a/a.go": {Data: []byte(`package a; import "6.824/labrpc/labtest/contract"
			func f() {` + body + `}`)},
		Dir + "/a.po": {Data: []byte("# Sources: a\n\n" + own)},
		Dir + "/b.po": {Data: []byte("# Sources: b\n\n" + other)},
	})
	require.NoError(t, err)
	return p
}

func po(key, chinese string) string {
	return formatField("msgid", key) + formatField("msgstr", chinese)
}

func TestCheck(t *testing.T) {
	const key, say = "%s has %d", `contract.Say("%s has %d", a, b)`
	good := po(key, "%[2]s 在 %[1]s")
	for _, c := range []struct{ body, own, other, want string }{
		{say, good, "", ""},
		{say, "", good, ""},
		{`contract.Say("%s: %+v", a, b)`, "", "", ""},
		{say, "", "", `a/a.go:2: "%s has %d" has no Chinese`},
		{"", good, "", "is no longer in the source"},
		{say, po(key, "%[1]s"), "", "has 2 arguments"},
		{say, po(key, "%[1]s %[2]s %[3]s"), "", "has 2 arguments"},
		{say, good, po(key, "%[1]s 有 %[2]s"), "has two translations"},
		{`contract.Say("of " + g())`, "", "", "a/a.go:2: the format is no constant"},
		{`contract.Say("is a %T", a)`, po("is a %T", "是 %[1]s"), "", "cannot be translated"},
	} {
		if err := project(t, c.body, c.own, c.other).Check(); c.want == "" {
			require.NoError(t, err, c)
		} else {
			require.ErrorContains(t, err, c.want, c)
		}
	}
}

func TestMissingAndTidy(t *testing.T) {
	p := project(t, `contract.Say("one"); contract.Say("two"); contract.Say("three")`,
		po("three", "三")+po("old", "旧")+"# A number.\n#: a/a.go:2\n"+po("one", "一"), "")
	missing, err := p.Missing("a.po")
	require.NoError(t, err)
	require.Equal(t, "#: a/a.go:2\n"+po("two", ""), missing)
	tidy, err := p.Tidy(Dir + "/a.po")
	require.ErrorContains(t, err, `"two" has no Chinese`)
	require.Equal(t, "# Sources: a\n\n# A number.\n"+po("one", "一")+"\n"+po("three", "三"), tidy)
}

func TestLongEntriesAreWrapped(t *testing.T) {
	want := entry{key: strings.Repeat("a \"b\"\n", 40), chinese: strings.Repeat("任期，", 40)}
	text := po(want.key, want.chinese)
	require.Equal(t, 7, strings.Count(text, "\n"), text)
	c, err := parseCatalog("a.po", strings.ReplaceAll(text, "\n", "\r\n"))
	require.NoError(t, err)
	require.Equal(t, []entry{want}, c.entries)
	for _, bad := range []string{`msgstr "a"`, `"a"`, "msgid \"a\"\nmsgid \"b\"", `msgid a`} {
		_, err := parseCatalog("a.po", bad)
		require.ErrorContains(t, err, "a.po:", bad)
	}
}
