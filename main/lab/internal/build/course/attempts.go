package course

import (
	"go/ast"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
)

// Students write a lab in parts: the log, persistence, and snapshots. The tests of a part are
// skipped if a trial run shows that the code never uses that feature. But a bug can have the same
// symptom, for example a persist method that is never called. This file distinguishes the two
// cases by searching the source. A part is attempted if the source contains any code for it, and
// the tests of an attempted part always run.

// FindUnattemptedParts returns the parts of a lab for which the module in dir contains no code.
// The caller should confirm each part with a trial run.
//
// The result stubs lists the parts that need no confirmation, because their method is still the
// skeleton's stub. A trial run would wrongly report those parts as implemented.
func FindUnattemptedParts(lab, dir string) (parts, stubs []contract.Part) {
	allFiles, labFiles := parseModule(dir)
	parts = unattemptedParts(lab, allFiles)

	// Snapshot code in the copy of an earlier lab is not an attempt at this lab's snapshots.
	lacksSnapshots := slices.Contains(unattemptedParts(lab, labFiles), contract.Snapshots)
	if lacksSnapshots && !slices.Contains(parts, contract.Snapshots) {
		parts = append(parts, contract.Snapshots)
	}

	hasEncoder, isStub := findSnapshotEncoder(labFiles)
	if isStub {
		// The library's package rsm adds a header to the stub's empty snapshot, so a trial run
		// would observe a non-empty snapshot.
		return parts, []contract.Part{contract.Snapshots}
	}
	if hasEncoder && !isRaft(lab) {
		// A service's encoder is an attempt, even if it is never called.
		parts = withoutPart(parts, contract.Snapshots)
	}
	return parts, nil
}

// isRaft reports whether name is that of a lab, or of its package, in which students write Raft.
func isRaft(name string) bool { return syllabus.Of(name).Kind == syllabus.Raft }

func withoutPart(parts []contract.Part, unwanted contract.Part) []contract.Part {
	return slices.DeleteFunc(parts, func(part contract.Part) bool { return part == unwanted })
}

// parseModule parses all packages of the module at root. labFiles is allFiles without the copies
// of the student's earlier labs.
func parseModule(root string) (allFiles, labFiles []*ast.File) {
	_ = filepath.WalkDir(root, func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return nil // skip files and unreadable directories
		}
		if dir != root && (isHidden(entry) || ModulePath(dir) != "") {
			return fs.SkipDir
		}

		files := parseDir(dir)
		allFiles = append(allFiles, files...)
		if filepath.Dir(dir) != filepath.Join(root, EarlierLabsDir) {
			labFiles = append(labFiles, files...)
		}
		return nil
	})
	return allFiles, labFiles
}

// findSnapshotEncoder reports whether the files declare exactly one method like Snapshot() []byte,
// and whether its body is still the skeleton's "return nil".
func findSnapshotEncoder(files []*ast.File) (found, isStub bool) {
	encoders := newDeclIndex(files).methods("Snapshot", func(signature *ast.FuncType) bool {
		return signature.Params.NumFields() == 0 && signature.Results.NumFields() == 1
	})
	if len(encoders) != 1 {
		return false, false
	}
	return true, onlyReturnsNil(encoders[0])
}

func onlyReturnsNil(fn *ast.FuncDecl) bool {
	if fn.Body == nil || len(fn.Body.List) != 1 {
		return false
	}
	stmt, ok := fn.Body.List[0].(*ast.ReturnStmt)
	return ok && len(stmt.Results) == 1 && types.ExprString(stmt.Results[0]) == "nil"
}

// unattemptedParts returns the parts of a lab for which files contain no code. files should
// include all of the student's packages that the lab is built from.
func unattemptedParts(lab string, files []*ast.File) []contract.Part {
	index := newDeclIndex(files)
	startMethods := index.methods("Start", func(signature *ast.FuncType) bool {
		return signature.Results.NumFields() == 3 // index, term, isLeader
	})
	hasOwnRaft := len(startMethods) > 0 // otherwise the code imports a finished Raft

	var parts []contract.Part
	if hasOwnRaft && isRaft(lab) && !index.anyHasSideEffect(startMethods) {
		parts = append(parts, contract.Log)
	}
	if hasOwnRaft && !attemptsPersistence(index) {
		parts = append(parts, contract.Persistence)
	}
	if !attemptsSnapshots(lab, index) {
		parts = append(parts, contract.Snapshots)
	}
	return parts
}

// attemptsPersistence reports whether the code writes to the Persister, or at least has a persist
// method that does some work, such as encoding the state.
func attemptsPersistence(index *declIndex) bool {
	return index.writesToPersister() || index.anyHasSideEffect(index.funcs["persist"])
}

// attemptsSnapshots reports whether the code of a lab makes an attempt at snapshots.
func attemptsSnapshots(lab string, index *declIndex) bool {
	raftMethods := index.methods("Snapshot", func(signature *ast.FuncType) bool {
		return signature.Params.NumFields() > 1 // index, snapshot
	})
	if isRaft(lab) {
		return index.anyHasSideEffect(raftMethods)
	}
	if serviceHasNode(index, isRaftSnapshotCall) {
		// The service calls Snapshot. If the student also wrote the Raft, its Snapshot method must
		// be implemented too.
		return len(raftMethods) == 0 || index.anyHasSideEffect(raftMethods)
	}
	// Until 2020, students chose their own name for Raft's Snapshot method, so look for the size
	// check that triggers a snapshot.
	return serviceHasNode(index, isStateSizeComparison)
}

// serviceHasNode reports whether a syntax node in the student's code outside package raft
// satisfies match.
func serviceHasNode(index *declIndex, match func(ast.Node) bool) bool {
	return slices.ContainsFunc(index.studentFiles, func(file *ast.File) bool {
		return !isRaft(file.Name.Name) && hasNode(file, match)
	})
}

// isRaftSnapshotCall reports whether node is a call like rf.Snapshot(index, data).
func isRaftSnapshotCall(node ast.Node) bool {
	call, ok := node.(*ast.CallExpr)
	return ok && calleeName(call) == "Snapshot" && len(call.Args) > 1
}

// stateSizeName matches the course's names for the size of Raft's state and for its limit.
var stateSizeName = regexp.MustCompile(`(?i)maxraftstate|RaftStateSize|PersistBytes`)

// isStateSizeComparison reports whether node is an expression like "size > kv.maxraftstate".
func isStateSizeComparison(node ast.Node) bool {
	expr, ok := node.(*ast.BinaryExpr)
	return ok && stateSizeName.MatchString(types.ExprString(expr))
}
