package course

import (
	"fmt"
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"

	"6.824/labrpc/labtest/syllabus"
)

// harnessBehaviors returns the behaviors that the suite for a lab must imitate.
func (r *Repo) harnessBehaviors(lab string) []syllabus.Behavior {
	if syllabus.Of(lab).Kind == syllabus.Raft {
		return r.raftHarnessBehaviors()
	}
	if r.requiresShortLogs(lab) {
		return []syllabus.Behavior{syllabus.ShortLogs}
	}
	return nil
}

// raftHarnessBehaviors returns the behaviors of the repository's test harness for Raft.
//
// The year determines most behaviors. Unless the user chose the year, two are detected from
// raft/config.go instead: syllabus.ReadsDuringMake, which the course changed in the middle of
// 2021, and syllabus.NoCondInstall, because some students add calls to CondInstallSnapshot.
func (r *Repo) raftHarnessBehaviors() []syllabus.Behavior {
	behaviors := slices.Clone(syllabus.Edition(r.Year()).RaftHarness)
	if r.yearIsExplicit {
		if r.year == 2021 { // use the more lenient of that year's two versions
			behaviors = append(behaviors, syllabus.ReadsDuringMake)
		}
		return behaviors
	}

	config := parseFiles([]string{filepath.Join(r.Dir("raft"), "config.go")})
	if startsReaderBeforeMake(config) && !slices.Contains(behaviors, syllabus.ReadsDuringMake) {
		behaviors = append(behaviors, syllabus.ReadsDuringMake)
	}

	// If config.go has been deleted, assume that it called CondInstallSnapshot. Since 2025, the
	// course has no such file.
	configIsDeleted := len(config) == 0 && r.ApparentYear() < 2025
	if configIsDeleted || anyFileHasIdent(config, "CondInstallSnapshot") {
		behaviors = slices.DeleteFunc(behaviors,
			func(b syllabus.Behavior) bool { return b == syllabus.NoCondInstall })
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
	if !isImplemented || !slices.Contains(r.raftHarnessBehaviors(), syllabus.NoCondInstall) {
		return ""
	}
	return fmt.Sprintf("the tests of %d never call %s, which this Raft may need; with -year 2022 "+
		"they do", r.Year(), method)
}
