package course

import (
	"fmt"
	"go/ast"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// An edition describes the course's tests in one year.
type edition struct {
	year int
	// How its Raft tester behaves: see the constants with these names in raft/rafttest/adapt.
	tester []string
	// The tests that this year added and removed, as suite/name.
	adds, drops []string
}

const (
	readsDuringMake = "ReadsDuringMake"
	noCondInstall   = "NoCondInstall"
	repeats         = "AcceptsRepeats"
	resuming        = "AcceptsResuming"
	termZero        = "AcceptsTermZero"
	laxSnapshots    = "LaxSnapshots"
	shortLogs       = "ShortLogs"
)

// editions are the differences between the course's testers, from the files that it handed out:
// raft/config.go, raft1/server.go, raft1/test.go and the tests. Code of 2019 has the labs of 2018.
//
// Two differences need no entry. Every Raft tester has long delays, and no other tester does. A
// missing snapshot is nil until 2020 and empty later, but the repository's own Persister decides
// that.
var editions = []edition{
	{year: 2018, tester: []string{readsDuringMake, repeats, resuming, termZero}},
	{year: 2020, tester: []string{readsDuringMake, repeats, resuming},
		adds: []string{"raft/RPCBytes"}},
	{year: 2021, tester: []string{repeats, resuming, laxSnapshots},
		adds: []string{"raft/ManyElections", "raft/SnapshotBasic", "raft/SnapshotInstall",
			"raft/SnapshotInstallUnreliable", "raft/SnapshotInstallCrash",
			"raft/SnapshotInstallUnCrash", "kvraft/Speed", "shardkv/Concurrent3", "mr/JobCount",
			"mr/EarlyExit"},
		drops: []string{"shardkv/Challenge1Concurrent"}},
	{year: 2022, tester: []string{repeats, resuming},
		adds: []string{"raft/SnapshotAllCrash"}},
	{year: 2023, tester: []string{repeats, resuming, noCondInstall},
		adds: []string{"raft/FollowerFailure", "raft/LeaderFailure", "raft/SnapshotInit"}},
	{year: 2024, tester: []string{repeats, resuming, noCondInstall},
		adds: []string{"shardctrler/MinimalAgain", "shardkv/Rejection"}},
	{year: 2025, tester: []string{repeats, noCondInstall}},
	{year: 2026, tester: []string{repeats, resuming, noCondInstall},
		adds:  []string{"lock/ReliableBasic", "lock/ReliableNested"},
		drops: []string{"rsm/Shutdown", "rsm/RestartSubmit"}},
}

// Year returns the year of the labs that the repository was written for. It goes by the course's
// tests and packages, or by the Raft's API if those are missing.
func (r *Repo) Year() int {
	if r.year == 0 {
		r.year = r.ApparentYear()
	}
	return r.year
}

// LatestYear returns the last year whose labs are known.
func LatestYear() int { return editions[len(editions)-1].year }

// CheckYear returns an error unless the labs of a year are known, or it is 0.
func CheckYear(year int) error {
	if year != 0 && (year < editions[0].year || year > LatestYear()) {
		return fmt.Errorf("the labs of %d are not known, only those of %d to %d", year,
			editions[0].year, LatestYear())
	}
	return nil
}

// SetYear chooses the year whose tests and tester apply, whatever files the repository has. With
// the year 0, the files decide.
func (r *Repo) SetYear(year int) error {
	if err := CheckYear(year); err != nil {
		return err
	}
	r.year, r.pinned = 0, year != 0
	for _, e := range editions {
		if e.year <= year {
			r.year = e.year
		}
	}
	return nil
}

// ApparentYear returns the year that the repository's files suggest.
func (r *Repo) ApparentYear() int {
	has := func(pkg string) bool { return len(sources(filepath.Join(r.dir, pkg))) > 0 }
	tests := r.OwnTests("raft")
	code := parse(sources(r.Dir("raft")))
	tested := func(name string) bool { // other universities have other suffixes
		return slices.ContainsFunc(tests,
			func(test string) bool { return strings.HasPrefix(test, "Test"+name) })
	}
	lacksTester := func(l lab) bool { return r.LacksTester(l.name) }
	var mapReduce []*ast.File // decides only if there is no Raft
	if dir := r.Dir("mr"); dir != "" && r.Dir("raft") == "" {
		mapReduce = parse(sources(dir))
	}
	switch {
	case r.Daemons() || takesSocket(mapReduce):
		return 2026
	case r.HasTester() || has("raft1") || slices.ContainsFunc(labs, lacksTester) ||
		r.flat == "lock" || has(otherFolders["lock"]):
		return 2025
	case r.Dir("kvsrv") != "" || slices.Contains(tests, "TestInitialElection3A"):
		return 2024
	case r.module == today || tested("SnapshotInit"):
		return 2023
	case tested("SnapshotAllCrash"):
		return 2022
	case tested("SnapshotBasic"):
		return 2021
	case has("mapreduce") || has("linearizability") ||
		(tested("BasicAgree") && !tested("RPCBytes") && !uses(code, "SnapshotValid")):
		return 2018
	case has("shardmaster") || (len(code) > 0 && !uses(code, "SnapshotValid")) ||
		declares(mapReduce, "MakeMaster"):
		return 2020
	}
	return 2022
}

// Dated reports whether the files tell the year. Without the course's tests, code of 2021 to 2024
// looks alike.
func (r *Repo) Dated() bool {
	year := r.ApparentYear()
	return year < 2022 || year > 2023 || slices.ContainsFunc(r.OwnTests("raft"),
		func(test string) bool { return PartOf(test) != "" })
}

// Edition says which year's labs the repository has, as far as its files show that.
func (r *Repo) Edition() contract.Message {
	switch year := r.Year(); {
	case !r.pinned && !r.recognized():
		return contract.Say("year not recognized, so the tests of %d apply", year)
	case !r.pinned && r.foreign():
		return contract.Say("based on the course of %d", year)
	default:
		return contract.Say("the course of %d", year)
	}
}

// recognized reports whether the repository has a file or test that is unique to its apparent
// year. Otherwise that year is only the best fit.
func (r *Repo) recognized() bool {
	tests := r.OwnTests("raft")
	switch r.ApparentYear() {
	case 2018: // the labs of 2016 and 2017 lack this package
		return len(sources(filepath.Join(r.dir, "linearizability"))) > 0
	case 2020:
		return slices.Contains(tests, "TestRPCBytes2B") ||
			declares(parse(sources(r.Dir("mr"))), "MakeMaster")
	case 2021:
		return slices.Contains(tests, "TestSnapshotBasic2D")
	case 2022:
		return slices.Contains(tests, "TestSnapshotAllCrash2D")
	}
	return r.Dated()
}

// foreign reports whether the repository may come from another university: its module or its Raft
// tests are not named as the course has named them since 2017.
func (r *Repo) foreign() bool {
	return !slices.Contains([]string{"", "6.824", today}, r.module) ||
		slices.ContainsFunc(r.OwnTests("raft"), func(test string) bool {
			return strings.HasPrefix(test, "TestBasicAgree") && PartOf(test) == ""
		})
}

// GradedYear returns the year whose tests count in a grade. Code that is not [Repo.Dated] gets the
// tests of 2024, which include the earlier ones, so that deleting files avoids no test.
func (r *Repo) GradedYear() int {
	if r.pinned || r.Dated() {
		return r.Year()
	}
	return 2024
}

// raftTester returns how the repository's Raft tester behaves. Unless the year was set, config.go
// decides two things: whether the tester reads applyCh during Make, which the course changed in
// the middle of 2021, and whether it calls CondInstallSnapshot, which students change.
func (r *Repo) raftTester() []string {
	i := slices.IndexFunc(editions, func(e edition) bool { return e.year == r.Year() })
	does := slices.Clone(editions[i].tester)
	config := parse([]string{filepath.Join(r.Dir("raft"), "config.go")})
	early := startsReaderFirst(config)
	calls := uses(config, "CondInstallSnapshot") || (len(config) == 0 && r.ApparentYear() < 2025)
	if r.pinned {
		early = r.year == 2021
		calls = false
	}
	if early && !slices.Contains(does, readsDuringMake) {
		does = append(does, readsDuringMake)
	}
	if calls {
		does = slices.DeleteFunc(does, func(s string) bool { return s == noCondInstall })
	}
	return does
}

// wantsShortLogs reports whether the tests of a lab of 2020 still bound Raft's state by twice
// maxraftstate. The course raised that bound during the year.
func (r *Repo) wantsShortLogs(lab string) bool {
	if r.pinned || r.Year() != 2020 {
		return false
	}
	isBound := func(n ast.Node) bool {
		e, ok := n.(*ast.BinaryExpr)
		return ok && types.ExprString(e.X) == "2" && mentions(e.Y, "maxraftstate")
	}
	dir := r.Dir(lab)
	tests := parse([]string{filepath.Join(dir, "config.go"), filepath.Join(dir, "test_test.go")})
	return slices.ContainsFunc(tests, func(f *ast.File) bool { return hasNode(f, isBound) })
}

// Uncalled returns a note if the Raft does work in a CondInstallSnapshot that the tests never
// call, and else "".
func (r *Repo) Uncalled() string {
	const method = "CondInstallSnapshot"
	pkg := parseSource(r.Dir("raft"))
	if _, stub := pkg.stubs()[method]; stub || !uses(pkg.files, method) ||
		!slices.Contains(r.raftTester(), noCondInstall) {
		return ""
	}
	return fmt.Sprintf("the tests of %d never call %s, which this Raft may need; with -year 2022 "+
		"they do", r.Year(), method)
}

// startsReaderFirst reports whether the tester's start1 starts a goroutine before it calls Make.
func startsReaderFirst(config []*ast.File) bool {
	for f := range funcDecls(config...) {
		if f.Name.Name != "start1" || f.Body == nil {
			continue
		}
		for _, statement := range f.Body.List {
			if _, starts := statement.(*ast.GoStmt); starts || mentions(statement, "Make") {
				return starts
			}
		}
	}
	return false
}

// decoration matches the prefix of a test's name, and a suffix such as 2A, which varies by year.
var decoration = regexp.MustCompile(`^Test|_?\d[A-D]$`)

// PartOf returns the suffix such as 2A in the name of a course's test, or "" if there is none.
func PartOf(test string) string { return partSuffix.FindString(test) }

var partSuffix = regexp.MustCompile(`\d[A-D]$`)

// Renumbered is the year in which a new lab 2 moved Raft and the later labs up by one.
const Renumbered = 2024

// Had reports whether the course of a year had a lab.
func Had(year int, lab string) bool {
	switch lab {
	case "kvsrv":
		return year >= Renumbered
	case "kvraft", "shardctrler", "shardkv":
		return year < 2025
	}
	return Has(lab) && (year >= 2025 || !Newer(lab))
}

// Asks is [Asks] for the repository's year.
func (r *Repo) Asks(lab, test string) bool { return Asks(r.Year(), lab, test) }

// Asks reports whether a year's tests included a test. The course must have had it in some year.
func Asks(year int, lab, test string) bool {
	name := decoration.ReplaceAllString(test, "")
	for _, e := range editions {
		if (e.year > year && slices.Contains(e.adds, lab+"/"+name)) ||
			(e.year <= year && slices.Contains(e.drops, lab+"/"+name)) {
			return false
		}
	}
	return true
}

// Spares returns the reason to skip a test, or "" to run it. Tests of other years still run,
// because they find bugs, unless they only set a limit on time, bytes or work.
func (r *Repo) Spares(lab, test string) string {
	name := decoration.ReplaceAllString(test, "")
	if slices.Contains([]string{"Speed", "RPCBytes", "JobCount"}, name) && !r.Asks(lab, test) {
		return fmt.Sprintf("the labs of %d did not have this bound", r.Year())
	}
	return ""
}

// Today replaces the old name shardmaster in "lab" or "lab/scenario" with shardctrler.
func Today(arg string) string {
	lab, _, _ := strings.Cut(arg, "/")
	if lab == otherFolders["shardctrler"] {
		return "shardctrler" + arg[len(lab):]
	}
	return arg
}

// uses reports whether an identifier occurs in the files.
func uses(files []*ast.File, name string) bool {
	return slices.ContainsFunc(files, func(file *ast.File) bool { return mentions(file, name) })
}
