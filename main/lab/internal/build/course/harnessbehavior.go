package course

import (
	"fmt"
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"
)

// A harnessBehavior is a detail in which the course's test harness differs between years.
// Students' code may depend on such details, so the suites imitate them. Each value is the name of
// a constant in package raft/rafttest/adapt, which has the full description.
type harnessBehavior string

const (
	readsDuringMake harnessBehavior = "ReadsDuringMake" // applyCh is read before Make returns
	noCondInstall   harnessBehavior = "NoCondInstall"   // CondInstallSnapshot is never called
	acceptsRepeats  harnessBehavior = "AcceptsRepeats"  // a command may be applied twice
	acceptsResuming harnessBehavior = "AcceptsResuming" // a restart need not replay commands
	acceptsTermZero harnessBehavior = "AcceptsTermZero" // the first leader may have term 0
	laxSnapshots    harnessBehavior = "LaxSnapshots"    // the snapshot tests check less
	shortLogs       harnessBehavior = "ShortLogs"       // Raft's state has a tighter size limit
)

// harnessBehaviors returns the behaviors that the suite for a lab must imitate.
func (r *Repo) harnessBehaviors(lab string) []harnessBehavior {
	if lab == "raft" {
		return r.raftHarnessBehaviors()
	}
	if r.requiresShortLogs(lab) {
		return []harnessBehavior{shortLogs}
	}
	return nil
}

// raftHarnessBehaviors returns the behaviors of the repository's test harness for Raft.
//
// The year determines most behaviors. Unless the user chose the year, two are detected from
// raft/config.go instead: readsDuringMake, which the course changed in the middle of 2021, and
// noCondInstall, because some students add calls to CondInstallSnapshot.
func (r *Repo) raftHarnessBehaviors() []harnessBehavior {
	behaviors := slices.Clone(editionOf(r.Year()).raftHarness)
	if r.yearIsExplicit {
		if r.year == 2021 { // use the more lenient of that year's two versions
			behaviors = append(behaviors, readsDuringMake)
		}
		return behaviors
	}

	config := parseFiles([]string{filepath.Join(r.Dir("raft"), "config.go")})
	if startsReaderBeforeMake(config) && !slices.Contains(behaviors, readsDuringMake) {
		behaviors = append(behaviors, readsDuringMake)
	}

	// If config.go has been deleted, assume that it called CondInstallSnapshot. Since 2025, the
	// course has no such file.
	configIsDeleted := len(config) == 0 && r.ApparentYear() < 2025
	if configIsDeleted || anyFileHasIdent(config, "CondInstallSnapshot") {
		behaviors = slices.DeleteFunc(behaviors,
			func(b harnessBehavior) bool { return b == noCondInstall })
	}
	return behaviors
}

// startsReaderBeforeMake reports whether the harness's function start1 has a go statement, which
// starts the reader of applyCh, before its call to Make.
func startsReaderBeforeMake(config []*ast.File) bool {
	for fn := range funcDecls(config...) {
		if fn.Name.Name != "start1" || fn.Body == nil {
			continue
		}
		for _, stmt := range fn.Body.List {
			if _, ok := stmt.(*ast.GoStmt); ok {
				return true
			}
			if hasIdent(stmt, "Make") {
				return false
			}
		}
	}
	return false
}

// requiresShortLogs reports whether the tests of a lab from 2020 limit the size of Raft's state to
// 2*maxraftstate. The course raised the limit during that year.
func (r *Repo) requiresShortLogs(lab string) bool {
	if r.yearIsExplicit || r.Year() != 2020 {
		return false
	}
	dir := r.Dir(lab)
	files := parseFiles([]string{
		filepath.Join(dir, "config.go"),
		filepath.Join(dir, "test_test.go"),
	})
	return anyFileHasNode(files, func(node ast.Node) bool {
		expr, ok := node.(*ast.BinaryExpr)
		return ok && types.ExprString(expr.X) == "2" && hasIdent(expr.Y, "maxraftstate")
	})
}

// CondInstallWarning returns a warning if the student's Raft implements CondInstallSnapshot, but
// the tests of the repository's year never call it. Otherwise it returns "".
func (r *Repo) CondInstallWarning() string {
	const method = "CondInstallSnapshot"
	raft := parsePackage(r.Dir("raft"))
	isImplemented := anyFileHasIdent(raft.files, method) && !raft.stubs().contains(method)
	if !isImplemented || !slices.Contains(r.raftHarnessBehaviors(), noCondInstall) {
		return ""
	}
	return fmt.Sprintf("the tests of %d never call %s, which this Raft may need; with -year 2022 "+
		"they do", r.Year(), method)
}
