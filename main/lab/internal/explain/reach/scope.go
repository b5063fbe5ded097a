package reach

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/instrument"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A feature is a piece of a lab's functionality whose code can be recognized by its identifiers.
type feature struct {
	name     string         // as in [syllabus.Lab.Features]
	keywords *regexp.Regexp // matches identifiers that are typical of the feature
}

// features lists the features that a partial run may leave untested.
var features = []feature{
	{
		name: "log",
		// "(^|[^d])entr" matches "entry" and "entries", but not AppendEntries, which elections
		// need for their heartbeats.
		keywords: regexp.MustCompile(`(?i)log|(^|[^d])entr|commit|appl|index|match|conflict`),
	},
	{
		name:     "persistence",
		keywords: regexp.MustCompile(`(?i)(read|load)_?(persist|state)|restore|decode`),
	},
	{
		name:     "snapshots",
		keywords: regexp.MustCompile(`(?i)snap|compact|include|maxraft`),
	},
	{
		name:     "disk",
		keywords: regexp.MustCompile(`(?i)disk|load|restore`),
	},
	{
		name:     "difficulty",
		keywords: regexp.MustCompile(`(?i)retarget|difficulty`),
	},
	{
		name:     "payments",
		keywords: regexp.MustCompile(`(?i)tx|transaction|pay|balance|pool|submit`),
	},
}

// isTestedBy reports whether tally is the result of a scenario that targets the feature.
func (f feature) isTestedBy(tally *runner.Tally) bool {
	scenario := tally.Job.Scenario
	return scenario.About.Has(contract.Part(f.name)) || grade.GradedPart(scenario) == f.name
}

// courseSupportFile matches the course-provided files in a student's repository, such as
// raft/persister.go.
var courseSupportFile = regexp.MustCompile(
	`/((config|persister|proxy)|(raft1|rsm)/server|shardcfg/\w+)\.go$`)

// A scope is the code that one test binary was meant to test. Coverage gaps outside the scope are
// not reported: a user who tests only elections expects that the snapshot code does not run.
type scope struct {
	binary   testbin.Binary
	untested []feature // the suite's features that no scenario in the run targeted
}

// newScope returns the scope of the binary to which all the tallies belong.
func newScope(tallies []*runner.Tally) scope {
	job := tallies[0].Job
	s := scope{binary: job.Binary}
	if job.Binary.OwnTests {
		return s // A repository's own tests do not declare which features they target.
	}

	for _, f := range features {
		inSuite := slices.Contains(syllabus.Of(job.Scenario.Suite).Features, f.name)
		if inSuite && !slices.ContainsFunc(tallies, f.isTestedBy) {
			s.untested = append(s.untested, f)
		}
	}
	return s
}

// contains reports whether the user wrote block for the lab under test. It excludes the functions
// that are named after an untested feature.
func (s scope) contains(block instrument.Block) bool {
	if s.mentionsUntestedFeature(block.Name) {
		return false
	}

	dir := filepath.Dir(block.File)
	relative, err := filepath.Rel(s.binary.Dir, dir)
	inLabDir := err == nil && filepath.IsLocal(relative)

	isCourseRepo := s.binary.CodeDir != ""
	if isCourseRepo {
		return inLabDir && !courseSupportFile.MatchString(filepath.ToSlash(block.File))
	}
	// In the user's own module, helper packages count too, but other labs do not.
	return inLabDir || !isNamedAfterLab(dir)
}

// isNamedAfterLab reports whether dir has the name of a lab in some year of the course, such as
// raft, raft1 or shardmaster.
func isNamedAfterLab(dir string) bool {
	name := strings.TrimSuffix(filepath.Base(dir), "1")
	return syllabus.Of(syllabus.Normalize(name)).TakesCourseCode()
}

// mentionsUntestedFeature reports whether code contains a keyword of an untested feature.
func (s scope) mentionsUntestedFeature(code string) bool {
	return slices.ContainsFunc(s.untested, func(f feature) bool {
		return f.keywords.MatchString(code)
	})
}
