package hints

import (
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labgob"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/hints/evidence"
	"6.824/main/lab/internal/lang/zh"
	"6.824/main/lab/internal/mutants"
)

const root = "../../../.."

// shared has the checks and hints that suites have in common.
var shared = []string{root + "/main/agreement/agreetest",
	root + "/main/agreement/internal/chaintest",
	root + "/main/6.5840/versiontest",
	root + "/raft/internal/operator", root + "/labrpc/labtest"}

// conformance lists the directories with the checks of the labs, and the shared ones.
func conformance(t *testing.T) (dirs []string) {
	t.Helper()
	tool, err := gotool.Find()
	require.NoError(t, err)
	catalog, err := suites.Load(t.Context(), tool)
	require.NoError(t, err)
	require.NoError(t, catalog.LoadNestedModule(t.Context()))
	here, err := filepath.Abs(root)
	require.NoError(t, err)
	for _, lab := range catalog.Labs {
		dir, err := filepath.Rel(here, lab.ConformanceDir)
		require.NoError(t, err)
		dirs = append(dirs, filepath.Join(root, dir))
	}
	require.Greater(t, len(dirs), 17)
	return append(dirs, shared...)
}

// load returns the hints of a suite, with the shared ones.
func load(t *testing.T, dir string) *Book {
	t.Helper()
	b, err := Load(words.English, append([]string{dir}, shared...)...)
	require.NoError(t, err)
	return b
}

// add parses the text of a file that has no translation.
func (b *Book) add(text string) error { return b.parse(text, nil) }

// A headline and a harm each fit into one row of a report, in both languages.
func TestEveryCheckHasAHeadlineAndAHarm(t *testing.T) {
	dirs := conformance(t)
	english, err := Load(words.English, dirs...)
	require.NoError(t, err)
	chinese, err := Load(words.Chinese, dirs...)
	require.NoError(t, err)
	for i, h := range english.Hints {
		zh := chinese.Hints[i]
		assert.Regexp(t, `^[A-Z].* (can|could) .*\.$`, h.Impact, "the harm of %q", h.Check)
		assert.NotEqual(t, h.Impact, zh.Impact)
		assert.LessOrEqual(t, max(screen.Columns(h.Impact), screen.Columns(zh.Impact)), 85,
			h.Impact)
		assert.Regexp(t, `[^.]$`, h.Headline, "the headline of %q", h.Check)
		assert.NotEqual(t, h.Headline, zh.Headline)
		widest := max(screen.Columns(h.Headline), screen.Columns(zh.Headline))
		assert.LessOrEqual(t, widest, 55, h.Headline)
	}
}

func TestHeadlineAndHarm(t *testing.T) {
	below, b := &Book{}, &Book{}
	require.NoError(t, below.add("Check: a | no a\nCheck: b |\n  no b\n"+
		"What: w\nHarm: It can hurt.\nRule: r\nFrom: m"))
	require.NoError(t, b.add("Check: old\nWhat: w\nRule: r\nFrom: m")) // of an earlier release
	b.AddLayer("Raft", below)
	for check, want := range map[string][2]string{"a": {"no a", "It can hurt."},
		"b": {"no b", "It can hurt."}, "old": {}} {
		require.Equal(t, want, [2]string{b.HintFor(check).Headline, b.HintFor(check).Impact},
			check)
	}
	require.Nil(t, b.HintFor("unknown"))
}

// Each mutant of a lab makes a mistake that the hints explain.
func TestEveryMutantHasAMistake(t *testing.T) {
	for _, dir := range conformance(t) {
		if slices.Contains(shared, dir) { // such as the kit, with the guide's example below it
			continue
		}
		t.Run(strings.TrimPrefix(dir, root+"/"), func(t *testing.T) {
			all, err := mutants.Load(dir)
			require.NoError(t, err)
			book := load(t, dir)
			known := map[string]bool{}
			for _, m := range book.Mistakes {
				for _, name := range m.Mutants {
					known[name] = true
				}
			}
			for _, m := range all {
				if !known[m.Name] {
					t.Errorf("%s is named by no mistake: %s", m.Name, m.Breaks)
				}
			}
		})
	}
}

// Suites that build on each other explain some mistakes twice. A reader gets one text.
func TestMistakeIsNamedOnce(t *testing.T) {
	b := &Book{}
	require.NoError(t, b.add("Mistake: lost\nText: It is gone.\nMutants: a"))
	require.NoError(t, b.add("Mistake: lost\nText: It has gone.\nMutants: b"))
	require.Equal(t, []*Mistake{{Name: "lost", Text: "It is gone.", Mutants: []string{"a", "b"}}},
		b.Mistakes)
}

// Each fact that a trace can show speaks for a mistake, and mistakes name no others.
func TestEveryFactHasAMistake(t *testing.T) {
	book, err := Load(words.English, conformance(t)...)
	require.NoError(t, err)
	var named []string
	for _, m := range book.Mistakes {
		named = append(named, m.FactNames...)
	}
	slices.Sort(named)
	var declared []string
	for _, fact := range evidence.Facts() {
		declared = append(declared, fact.Name)
	}
	require.ElementsMatch(t, declared, slices.Compact(named))
}

func TestHintsNeedEvidence(t *testing.T) {
	b := &Book{}
	require.NoError(t, b.add("Check: c\nWhat: w\nRule: r\nFrom: usual, sign"))
	for _, name := range []string{"unrelated", "usual", "typical", "sign", "late", "early"} {
		require.NoError(t, b.add(strings.ReplaceAll(
			"Mistake: @\nText: t\nEvidence: @\nTypical: check d\nTypical: key @\nMutants: @",
			"@", name)))
	}
	likely := func(what string, seen ...evidence.Finding) (names []string) {
		for _, g := range b.LikelyMistakes(Failure{Check: "c", ReportText: contract.Term(what),
			Findings: seen}) {
			require.True(t, g.Finding != nil || g.Excerpt.Key == "typical", g.Name)
			names = append(names, g.Name)
		}
		return names
	}
	sign := evidence.Finding{Fact: "sign"}
	require.Empty(t, likely("something"))
	require.Empty(t, likely("something", evidence.Finding{Fact: "unrelated"}))
	require.Equal(t, []string{"typical"}, likely("typical"))
	require.Equal(t, []string{"sign", "typical"}, likely("typical", sign))
	require.Equal(t, []string{"early", "late"}, likely("typical", sign,
		evidence.Finding{Fact: "early", BreaksRule: true},
		evidence.Finding{Fact: "late", BreaksRule: true}))
	require.ErrorContains(t, b.add("Mistake: m\nText: t\nTypical: (\nMutants:"), "the mistake m")
}

// Rewording a message or renaming a check must not silently turn a hint off.
func TestEverySignNamesWhatExists(t *testing.T) {
	messages := slices.Collect(maps.Keys(zh.For(words.Chinese))) // which has no stale entries
	for _, dir := range conformance(t) {
		book := load(t, dir)
		for _, m := range book.Mistakes {
			for _, s := range m.ReportPatterns {
				assert.True(t, s.Check == "" || book.HintFor(s.Check) != nil, "no check %q",
					s.Check)
				assert.True(t, slices.ContainsFunc(messages,
					func(key string) bool { return strings.HasPrefix(key, s.Key) }),
					"no key begins with %q", s.Key)
			}
		}
	}
}

func TestSigns(t *testing.T) {
	f := Failure{Check: "no panic",
		ReportText: contract.Say("%s panicked: %v", contract.Say("the boot of %s", "a"),
			"index [-1]")}
	for field, want := range map[string]string{
		"Typical: check no panic":              "no panic",
		"Typical: check no":                    "",
		"Typical: key the boot":                "the boot of a",
		"Typical: node a":                      "a",
		"Typical: node index":                  "",
		"Typical: key index":                   "",
		"Typical: value panicked":              "",
		"Typical: value a & value [-":          "[-",
		"Typical: value z & value [-":          "",
		"Typical: check other & key the boot":  "",
		"Typical: check no panic & key absent": "",
	} {
		b := &Book{}
		require.NoError(t, b.add("Mistake: m\nText: t\nMutants:\n"+field))
		assert.Equal(t, want, b.Mistakes[0].ReportPatterns[0].match(f).String(), field)
	}
	for _, wrong := range []string{"", "key", "text a", "key a & key b"} {
		assert.Error(t, new(Book).add("Mistake: m\nText: t\nMutants:\nTypical: "+wrong), wrong)
	}
}

// No search of the source finds these keys, since labgob knows no messages.
func TestWarningsOfLabgobAreTranslated(t *testing.T) {
	type reply struct{ Term, ok int }
	require.NoError(t, labgob.NewEncoder(io.Discard).Encode(reply{ok: 1}))
	labgob.CheckDefault(&reply{Term: 1})
	o := sim.Run(t, sim.Config{Limit: time.Second, Patience: time.Minute},
		func(w *sim.World) { w.Violate("c", "", "w") })
	require.Len(t, o.Violation.Failure.Errors, 1, "a reused variable may have lost nothing")
	r := contract.Report{Failure: o.Violation.Failure}
	require.Regexp(t, `reply.ok：小写`, r.In(zh.For(words.Chinese)))
}
