package grade

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/sweep"
)

func scheme(t *testing.T) Scheme {
	t.Helper()
	s, err := Parse([]byte(`
raft:
  - {part: 2A, also: 3A, what: elections, points: 10, tests: ["*2A"], seeds: 7}
  - {part: beyond, points: 5, tests: ["*"]}
`))
	require.NoError(t, err)
	return s
}

func TestDefaultParts(t *testing.T) {
	s, err := Parse(DefaultYAML)
	require.NoError(t, err)
	require.Len(t, Labs(), 11)
	for _, lab := range Labs() {
		total := 0.0
		for _, p := range s[lab] {
			total += p.Points
		}
		require.Equal(t, 100.0, total, lab)
	}
	p, _ := s.PartOf("raft", "TestBackup2B")
	require.Equal(t, "2B", p.Name)
	p, _ = s.PartOf("shardkv", "TestConcurrent2")
	require.Equal(t, "4B", p.Name)
}

func TestWrongParts(t *testing.T) {
	for text, want := range map[string]string{
		"":                             "no lab has parts",
		"raft: [{part: 2A}]":           `raft, part "2A": it needs tests`,
		"raft: [{points: 1}]":          `it needs a name`,
		"raft: [{part: 2A, pints: 1}]": "field pints not found",
		"raft: [{part: 2A, tests: [x], points: -1}]":                 "points: -1 is negative",
		`raft: [{part: 2A, tests: ["[x"]}]`:                          "syntax error in pattern",
		"raft: [{part: 2A, tests: [x]}, {part: 2A, tests: [y]}]":     `raft has two parts "2A"`,
		"raft: [{part: 2A, tests: [x], points: 1, seeds: -1}]":       "seeds: -1 is negative",
		"raft: [{part: 2A, tests: [x], points: 1, seeds: thousands}": "yaml:",
		"raft: [{part: 2B, tests: [x], needs: 2A}]": `raft, part "2B": needs: there is no ` +
			`earlier part "2A"`,
	} {
		_, err := Parse([]byte(text))
		require.ErrorContains(t, err, want, text)
	}
}

// Only tests that pass earn points, and what a lab does not ask for does not count.
func TestPoints(t *testing.T) {
	tests := []Test{
		{Name: "TestGood2A", Result: Passed, Seeds: 7},
		{Name: "TestFlaky2A", Result: Flaky, Seeds: 7, Failed: 2, Class: contract.Violation,
			ReproCommand: "lab run"},
		{Name: "TestLate2A", Result: Unfinished, Reason: "time"},
		{Name: "TestOther", Result: Skipped},
		{Name: "TestFurther", Result: Passed, Seeds: 50},
	}
	r := scheme(t).Score("ann", "raft", tests, map[string]*Failure{"2A": {Text: "the report"}})
	require.Equal(t, 3.33, r.Parts[0].Points)
	require.Equal(t, 5.0, r.Parts[1].Points)
	require.Equal(t, 8.33, r.Points)
	require.False(t, r.HasFullMarks())

	var out bytes.Buffer
	r.Print(screen.Plain(&out))
	require.Regexp(t, `(?m)^2A +3.33 +10 +1/3 +14  elections$`, out.String())
	require.Contains(t, out.String(),
		"flaky: TestFlaky2A fails 2 of 7 seeds (violation): lab run\n")
	require.Contains(t, out.String(), "the report\n")
}

// Each part comes in a later round than the one that it needs.
func TestRounds(t *testing.T) {
	rounds := func(s Scheme) (all [][]string) {
		for _, parts := range s.Rounds("raft") {
			var names []string
			for _, p := range parts {
				names = append(names, p.Name)
			}
			all = append(all, names)
		}
		return all
	}
	s, err := Parse(DefaultYAML)
	require.NoError(t, err)
	require.Equal(t, [][]string{{"2A"}, {"2B"}, {"2C", "2D", "networks", "beyond"}}, rounds(s))
	require.NoError(t, s.SelectPart("2C", "raft", 0))
	require.Equal(t, [][]string{{"2C"}}, rounds(s))
}

func TestOnePart(t *testing.T) {
	s := scheme(t)
	require.ErrorContains(t, s.SelectPart("2Z", "raft", 0), `unknown part "2Z"; known: 2A, beyond`)
	require.NoError(t, s.SelectPart("3a", "raft", 0))
	_, wanted := s.PartOf("raft", "TestGood2A")
	require.True(t, wanted)
	_, wanted = s.PartOf("raft", "TestFurther")
	require.False(t, wanted)
	require.Equal(t, 10.0, s.Score("ann", "raft", nil, nil).MaxPoints)
}

func TestSharesOfAClass(t *testing.T) {
	dir := t.TempDir()
	header := func(i int) Header {
		return Header{Share: sweep.Share{Index: i, Count: 2},
			Submissions: []string{"ann", "bob", "eve"},
			Settings:    "seeds=5"}
	}
	var all []*ClassResults
	for i, names := range [][]string{{"ann"}, {"bob"}} {
		c, err := Open(filepath.Join(dir, names[0]+".jsonl"), header(i+1))
		require.NoError(t, err)
		for _, name := range names {
			require.NoError(t, c.Set(name, &Report{Submission: name, Lab: "raft"}))
		}
		all = append(all, c)
	}
	book, err := Merge(all)
	require.NoError(t, err)
	require.Len(t, book.Reports, 2)
	require.Equal(t, []UngradedEntry{{"eve", "not graded yet"}}, book.Missing)
	_, err = Merge([]*ClassResults{all[0], all[0]})
	require.ErrorContains(t, err, "two files have share 1/2")

	// A process was killed while it wrote.
	path := all[1].Path
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(path, append(text, `{"submission":"e`...), 0o644))
	c, err := Open(path, header(2))
	require.NoError(t, err)
	require.Len(t, c.ReportsOf("bob"), 1)
	require.Empty(t, c.ReportsOf("eve"))
	require.NoError(t, c.Set("eve", &Report{Submission: "eve", Lab: "raft"}))
	c, err = Read(path)
	require.NoError(t, err)
	require.Len(t, c.Reports, 2)

	_, err = Open(path, header(1))
	require.ErrorContains(t, err, "has other results (it has shard=2/2, this run shard=1/2)")
	other := filepath.Join(dir, "notes.txt")
	require.NoError(t, os.WriteFile(other, []byte("dear diary\n"), 0o644))
	_, err = Open(other, header(1))
	require.ErrorContains(t, err, "won't overwrite")
}

func TestMixedYears(t *testing.T) {
	s := Sheet{Reports: []*Report{{Year: 2020}, {Year: 2020}, {}}}
	require.Empty(t, s.YearNote())
	s.Reports[2].Year = 2018
	require.Contains(t, s.YearNote(), "2018 (1), 2020 (2). Pass -year")
}

func TestPartsHaveTheNumbersOfLabRun(t *testing.T) {
	for _, c := range []struct {
		name, lab string
		year      int
		want      string
	}{
		{"4B", "kvraft", 0, "kvraft 3B"}, {"4a", "kvraft", 2024, "kvraft 3A"},
		{"3B", "kvraft", 0, "kvraft 3B"}, {"4C", "kvraft", 0, "kvraft 3B"},
		{"5B", "shardkv", 0, "shardkv 4B"}, {"3A", "", 2024, "raft 2A"},
	} {
		s, err := Parse(DefaultYAML)
		require.NoError(t, err)
		require.NoError(t, s.SelectPart(c.name, c.lab, c.year))
		var got []string
		for _, lab := range Labs() {
			for _, p := range slices.Concat(s.Rounds(lab)...) {
				if c.lab == "" || lab == c.lab {
					got = append(got, lab+" "+p.Name)
				}
			}
		}
		require.Equal(t, []string{c.want}, got, c)
	}
}

func TestNamesThatMeanNothing(t *testing.T) {
	parse := func(text string) Scheme {
		s, err := Parse([]byte(text))
		require.NoError(t, err)
		return s
	}
	require.ErrorContains(t, parse("rafft: [{part: A, tests: [x]}]").CheckLabs(), "mean raft?")
	for name, known := range map[string]bool{"Good2A": true, "TestGood2A": true, "G*": true,
		"good2A": false, "*3A": false, "Good2A Bad2A": false, "": false} {
		err := parse(`raft: [{part: A, tests: ["`+name+`"]}]`).CheckTests("raft",
			[]string{"TestGood2A"})
		require.Equal(t, known, err == nil, name)
	}
	require.ErrorContains(t, parse("mr: [{part: A, tests: [Zombies]}]").CheckTests("mr", nil),
		"see lab list mr -code DIR")
	for tests, want := range map[string]string{`"*", wc, TestWc`: "", "wc, Kills": "Kills",
		`"Test*"`: "Test*"} {
		require.Equal(t, want,
			parse("mr: [{part: A, points: 1, tests: ["+tests+"]}]").SimulatorOnlyPattern())
	}
	_, err := Parse([]byte("raft: [{part: A, tests: [x]}]\n---\nmr: []"))
	require.ErrorContains(t, err, "after a line ---")
}

func TestOutOfTimeIsNotCalledLate(t *testing.T) {
	r := scheme(t).Score("ann", "raft",
		[]Test{{Name: "A", Result: Unfinished, Class: "late"}}, nil)
	require.Equal(t, "runs out of processor time", r.remark())
}
