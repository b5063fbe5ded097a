package reach

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/instrument"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// topics are the parts of labs whose code can be told by its words. The name is that of a
// [contract.Part], or of a part that earns points.
var topics = []struct {
	suites, name string
	words        *regexp.Regexp
}{
	{"raft", "log", regexp.MustCompile(`(?i)log|(^|[^d])entr|commit|appl|index|match|conflict`)},
	{"raft", "persistence", regexp.MustCompile(`(?i)(read|load)_?(persist|state)|restore|decode`)},
	{"raft rsm kvraft kvraft1 shardkv shardkv1", "snapshots",
		regexp.MustCompile(`(?i)snap|compact|include|maxraft`)},
	{"pow", "disk", regexp.MustCompile(`(?i)disk|load|restore`)},
	{"pow", "difficulty", regexp.MustCompile(`(?i)retarget|difficulty`)},
	{"pow", "payments", regexp.MustCompile(`(?i)tx|transaction|pay|balance|pool|submit`)},
}

// handedOut matches the files of a repository that the course has written.
var handedOut = regexp.MustCompile(
	`/((config|persister|proxy)|(raft1|rsm)/server|shardcfg/\w+)\.go$`)

// A scope is the code that the seeds of one binary were meant to test.
type scope struct {
	binary  testbin.Binary
	unasked []*regexp.Regexp // the words of the topics that no scenario was about
}

// scopeOf returns the scope of the tallies of one binary.
func scopeOf(tallies []*runner.Tally) scope {
	s := scope{binary: tallies[0].Job.Binary}
	first := tallies[0].Job.Scenario
	for _, topic := range topics {
		about := func(t *runner.Tally) bool {
			sc := t.Job.Scenario
			return sc.About.Has(contract.Part(topic.name)) || grade.OwnPart(sc) == topic.name
		}
		applies := slices.Contains(strings.Fields(topic.suites), first.Suite)
		if applies && !s.binary.Own && !slices.ContainsFunc(tallies, about) {
			s.unasked = append(s.unasked, topic.words)
		}
	}
	return s
}

// has reports whether a block is the user's own, and belongs neither to another lab nor to a
// function for another part.
func (s scope) has(b instrument.Block) bool {
	dir := filepath.Dir(b.File)
	rel, err := filepath.Rel(s.binary.Dir, dir)
	inLab := err == nil && filepath.IsLocal(rel)
	switch {
	case s.isUnasked(b.Name):
		return false
	case s.binary.Code != "":
		return inLab && !handedOut.MatchString(filepath.ToSlash(b.File))
	}
	return inLab || !course.Has(course.Today(strings.TrimSuffix(filepath.Base(dir), "1")))
}

// isUnasked reports whether a piece of code has the words of a topic that no scenario was about.
func (s scope) isUnasked(code string) bool {
	return slices.ContainsFunc(s.unasked,
		func(words *regexp.Regexp) bool { return words.MatchString(code) })
}
