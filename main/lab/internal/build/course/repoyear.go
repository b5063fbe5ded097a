package course

import (
	"go/ast"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
)

// Year returns the year of the course whose tests apply to the repository. Unless [Repo.SetYear]
// has chosen a year, it is [Repo.ApparentYear].
func (r *Repo) Year() int {
	if r.year == 0 {
		r.year = r.ApparentYear()
	}
	return r.year
}

// SetYear makes the tests of the given year apply, regardless of the repository's files. The year
// 0 restores automatic detection.
func (r *Repo) SetYear(year int) error {
	if err := syllabus.CheckYear(year); err != nil {
		return err
	}
	r.year = syllabus.Edition(year).Year
	r.yearIsExplicit = year != 0
	return nil
}

// ApparentYear infers the year of the course from the repository's files.
func (r *Repo) ApparentYear() int { return max(r.yearOfNumbering(), r.yearOfContents()) }

// yearOfNumbering returns the year since which Raft's lab has the number that its tests have in
// the repository, or 0.
func (r *Repo) yearOfNumbering() int {
	raft := syllabus.Of("raft")
	tests := r.TestNames(raft.Name)
	for _, edition := range slices.Backward(raft.Renumberings()) {
		if slices.Contains(tests, "TestInitialElection"+raft.PartIn(edition.Year, "2A")) {
			return edition.Year
		}
	}
	return 0
}

// yearOfContents looks for packages and tests that were introduced in each year, from the newest
// year to the oldest. If it finds none, it infers the year from the API of the student's code.
func (r *Repo) yearOfContents() int {
	raftTests := r.TestNames("raft")
	var mapReduceFiles []*ast.File // considered only if there is no Raft
	if r.Dir("raft") == "" {
		mapReduceFiles = parseDir(r.Dir("mr"))
	}

	switch {
	case r.UsesDaemons() || coordinatorTakesSocket(mapReduceFiles):
		return 2026
	case r.hasLayoutOf2025():
		return 2025
	case r.Dir("kvsrv") != "":
		return 2024
	case r.module == module5840 || hasTestWithPrefix(raftTests, "TestSnapshotInit"):
		return 2023
	case hasTestWithPrefix(raftTests, "TestSnapshotAllCrash"):
		return 2022
	case hasTestWithPrefix(raftTests, "TestSnapshotBasic"):
		return 2021
	default:
		return r.yearWithoutSnapshotTests(raftTests, mapReduceFiles)
	}
}

// hasLayoutOf2025 reports whether the repository has or imports a package introduced in 2025.
func (r *Repo) hasLayoutOf2025() bool {
	if r.HasTester() || r.hasPackage("raft1") {
		return true
	}
	return slices.ContainsFunc(syllabus.Labs, func(lab syllabus.Lab) bool {
		isHere := r.standaloneLab == lab.Name || r.hasPackage(lab.Dir())
		return lab.Code.NeedsNoTester && isHere || lab.TakesCourseCode() && r.LacksTester(lab.Name)
	})
}

// yearWithoutSnapshotTests infers the year of a repository that has no tests for Raft's snapshots.
// Either it predates 2021, or its tests have been deleted.
func (r *Repo) yearWithoutSnapshotTests(raftTests []string, mapReduceFiles []*ast.File) int {
	raftFiles := parseDir(r.Dir("raft"))
	hasSnapshotAPI := anyFileHasIdent(raftFiles, "SnapshotValid") // added to ApplyMsg in 2021
	hasTestsOf2018 := hasTestWithPrefix(raftTests, "TestBasicAgree") &&
		!hasTestWithPrefix(raftTests, "TestRPCBytes")

	switch {
	case r.hasPackage("mapreduce") || r.hasPackage("linearizability"):
		return 2018
	case hasTestsOf2018 && !hasSnapshotAPI:
		return 2018
	case r.hasPackage("shardmaster") || declaresFunc(mapReduceFiles, "MakeMaster"):
		return 2020
	case len(raftFiles) > 0 && !hasSnapshotAPI:
		return 2020
	default:
		return 2022 // a guess, since the code of 2021 to 2024 looks alike
	}
}

// hasTestWithPrefix reports whether any of the tests begins with prefix. Full names can't be
// compared, because other universities use different suffixes.
func hasTestWithPrefix(tests []string, prefix string) bool {
	return slices.ContainsFunc(tests, func(test string) bool {
		return strings.HasPrefix(test, prefix)
	})
}

// HasKnownYear reports whether the repository's files are enough to determine its year. Without
// the course's tests, code from any of the years 2021 to 2024 appears to be from 2022 or 2023.
func (r *Repo) HasKnownYear() bool {
	if year := r.ApparentYear(); year != 2022 && year != 2023 {
		return true
	}
	isCourseTest := func(test string) bool { return syllabus.PartOf(test) != "" }
	return slices.ContainsFunc(r.TestNames("raft"), isCourseTest)
}

// GradedYear returns the year whose tests count towards a grade. If the year can't be determined,
// it returns 2024, whose tests include the Raft tests of 2021 to 2023. A student therefore can't
// avoid a test by deleting files.
func (r *Repo) GradedYear() int {
	if r.yearIsExplicit || r.HasKnownYear() {
		return r.Year()
	}
	return 2024
}

// DescribeYear describes the repository's year for the user, as in "the course of 2024". The
// wording shows how certain the year is.
func (r *Repo) DescribeYear() contract.Message {
	year := r.Year()
	if !r.yearIsExplicit {
		if !r.hasProofOfYear() {
			return contract.Say("year not recognized, so the tests of %d apply", year)
		}
		if r.mayBeFromOtherUniversity() {
			return contract.Say("based on the course of %d", year)
		}
	}
	return contract.Say("the course of %d", year)
}

// hasProofOfYear reports whether the repository has a file or a test that is specific to its
// apparent year. Otherwise that year is only the best fit.
func (r *Repo) hasProofOfYear() bool {
	raftTests := r.TestNames("raft")
	switch r.ApparentYear() {
	case 2018:
		return r.hasPackage("linearizability") // absent in 2016 and 2017
	case 2020:
		return slices.Contains(raftTests, "TestRPCBytes2B") ||
			declaresFunc(parseDir(r.Dir("mr")), "MakeMaster")
	case 2021:
		return slices.Contains(raftTests, "TestSnapshotBasic2D")
	case 2022:
		return slices.Contains(raftTests, "TestSnapshotAllCrash2D")
	default:
		return r.HasKnownYear()
	}
}

// mayBeFromOtherUniversity reports whether the repository's module or its Raft tests deviate from
// the names that MIT has used since 2017.
func (r *Repo) mayBeFromOtherUniversity() bool {
	if r.module != "" && r.module != "6.824" && r.module != module5840 {
		return true
	}
	return slices.ContainsFunc(r.TestNames("raft"), func(test string) bool {
		return strings.HasPrefix(test, "TestBasicAgree") && syllabus.PartOf(test) == ""
	})
}
