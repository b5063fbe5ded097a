package grader

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// plan returns the tests of a part that can run, and the results of the others.
func (a *attempt) plan(built *Built, part grade.Part) (jobs []runner.Job, other []grade.Test) {
	for _, sc := range built.Scenarios {
		if p, _ := a.Scheme.Of(a.lab, sc.Name); p.Name != part.Name {
			continue
		}
		if !a.asks(sc.Name) {
			other = append(other, ofOtherYear(sc.Name))
			continue
		}
		sc.Course = sc.Course || (a.repo != nil && !a.repo.Asks(a.lab, sc.Name))
		if sc.Skip != "" {
			other = append(other, a.notRun(sc))
			continue
		}
		job := runner.Job{Binary: built.Binary, Scenario: sc, First: a.firstSeed(a.lab, sc.Name),
			Seeds: part.Seeds}
		if strings.HasPrefix(sc.Name, "TestStalls") { // a few seeds find little
			job.Seeds = max(job.Seeds, sc.Seeds)
		}
		if sc.Races {
			job.Seeds = sc.Seeds
		}
		if a.Seeds > 0 {
			job.Seeds = a.Seeds
		}
		jobs = append(jobs, job)
	}
	return jobs, other
}

// asks reports whether the year of the grade has a test, or the teacher has asked for it.
func (a *attempt) asks(test string) bool {
	return a.repo == nil || course.Asks(a.year, a.lab, test) || a.Scheme.SinglesOut(a.lab, test)
}

func ofOtherYear(test string) grade.Test {
	t := grade.Test{Name: test, OtherYear: true}
	t.SetResult(grade.Skipped, "the labs of the code's year did not have this test")
	return t
}

// notRun returns the result of a test that can't run. Only a reason that holds for everybody takes
// a test out of the grade. Otherwise deleting a faulty Snapshot, say, would pay.
func (a *attempt) notRun(sc testbin.Scenario) grade.Test {
	t := grade.Test{Name: sc.Name, Result: grade.Unwritten, Why: sc.Skip, Course: sc.Course}
	beyondAPI := sc.Cause == contract.NoAbility || sc.Name == "TestOneServer"
	named := a.Scheme.SinglesOut(a.lab, sc.Name)
	switch {
	case sc.Cause == contract.Unwritten:
	case a.lab == "raft" && sc.Ability == "snapshots":
		if !named && !course.Asks(a.year, a.lab, "SnapshotBasic") {
			return ofOtherYear(sc.Name)
		}
		t.SetResult(grade.Unwritten, "snapshots are not written yet")
	case a.lab == "raft" && sc.Ability == "disk":
		t.SetResult(grade.Unchecked, "lab can't see the writes of its Persister")
	case a.lab == "pow" && sc.Ability == testbin.WireFormat:
		t.SetResult(grade.Unwritten, "not tested for proof of work or against liars: the node "+
			"lacks the wire format of today's lab new pow")
	case a.lab == "rsm" && sc.Ability == "stops":
		if !named && a.year >= 2026 { // since then, Submit need not return after a kill
			return ofOtherYear(sc.Name)
		}
	case sc.Cause == contract.NoStalls:
		t.SetResult(grade.Unchecked, "lab can't make the code's goroutines stall")
	case !beyondAPI:
		t.Result = grade.Unchecked
	case sc.Course:
	case named:
		t.SetResult(grade.Unwritten, "-parts names it, but it needs more than the course's API")
	default:
		t.SetResult(grade.Skipped, grade.BeyondAPI)
	}
	return t
}

// firstSeed returns the seed with which a test begins. Each test has secret seeds of its own,
// since a failure shows its seed, and so its neighbors.
func (t Terms) firstSeed(lab, test string) int64 {
	if t.Secret == "" {
		return 1
	}
	const public = 1_000_000 // more seeds than a student's own runs get to
	return public + int64(t.hash("first seed", lab, test)%2_000_000_000)
}

func (t Terms) hash(purpose ...string) uint64 {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q", t.Secret, purpose))
	return binary.BigEndian.Uint64(sum[:])
}
