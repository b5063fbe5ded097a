package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"6.824/main/lab/internal/build/edit"
)

// clockEdits returns the edits that adapt code that assumes a real clock to the simulator. A real
// clock advances while code computes, but the simulator's virtual clock advances only while all
// goroutines are blocked. The inserted calls go to package labrpc/labtest/standin/clock, imported
// as labclock.
//
// The library's event loop is left alone. Its readings of the clock must agree with its timers.
func (w *moduleWriter) clockEdits(dir string, file *ast.File) []edit.Edit {
	isEventLoop := strings.HasSuffix(filepath.ToSlash(dir), "/labrpc/loop")
	if w.runsInRealTime() || isEventLoop {
		return nil
	}
	edits := slices.Concat(busyWaitEdits(file), sleepEdits(file), timestampEdits(file))
	if len(edits) == 0 {
		return nil
	}
	return append(edits,
		addImport(file, "labclock", w.kit.ModulePath+"/labrpc/labtest/standin/clock"))
}

// sleepEdits makes sleeps last slightly longer than requested, as real sleeps do:
//
//	time.Sleep(d)     becomes   time.Sleep(labclock.Late(d))
//	<-time.After(d)   becomes   <-time.After(labclock.Late(d))
func sleepEdits(file *ast.File) []edit.Edit {
	var edits []edit.Edit
	for node := range ast.Preorder(file) {
		call := asTimeCall(file, node, "Sleep")
		if receive, ok := node.(*ast.UnaryExpr); ok && receive.Op == token.ARROW {
			call = asTimeCall(file, receive.X, "After")
		}
		if call != nil {
			edits = append(edits,
				edit.Insert(call.Lparen+1, "labclock.Late("),
				edit.Insert(call.Rparen, ")"))
		}
	}
	return edits
}

// timestampEdits makes time.Now return distinct values where a student may use it as a unique ID.
// Otherwise, two clients created at the same virtual instant would get the same ID.
//
//	time.Now().UnixMicro()   becomes   labclock.Distinct(1000, time.Now()).UnixMicro()
//
// The first argument of Distinct is the minimum gap between results, in nanoseconds. A timestamp
// is treated as an ID if it is only ever converted to a number, or if it is read in the
// constructor of a clerk or a lock.
func timestampEdits(file *ast.File) []edit.Edit {
	resolutions := findNumericConversions(file)
	isTimeNow := func(node ast.Node) bool { return asTimeCall(file, node, "Now") != nil }

	var edits []edit.Edit
	for _, decl := range file.Decls {
		for node := range ast.Preorder(decl) {
			// In "now := time.Now()", the resolution depends on how the variable is used. Record
			// it here; the traversal visits the call itself later.
			if assign, ok := node.(*ast.AssignStmt); ok && isTimeNow(assign.Rhs[0]) {
				resolutions[assign.Rhs[0]] = variableResolution(decl, assign.Lhs[0], resolutions)
			}
			if !isTimeNow(node) {
				continue
			}

			resolution := resolutions[node]
			if isClientConstructor(decl) {
				resolution = time.Microsecond
			}
			if resolution > 0 {
				edits = append(edits,
					edit.Insert(node.Pos(), fmt.Sprintf("labclock.Distinct(%d, ", resolution)),
					edit.Insert(node.End(), ")"))
			}
		}
	}
	return edits
}

// methodResolutions maps each method of time.Time that is precise enough for an ID to the
// resolution of its result.
var methodResolutions = map[string]time.Duration{
	"UnixNano":   time.Nanosecond,
	"Nanosecond": time.Nanosecond,
	"UnixMicro":  time.Microsecond,
}

// timeZoneMethods are the methods of time.Time that change only the time zone.
var timeZoneMethods = []string{"UTC", "Local", "In"}

// findNumericConversions finds the expressions t in calls such as t.UnixNano() and
// t.UTC().UnixNano(), and maps each to the resolution of the call.
func findNumericConversions(file *ast.File) map[ast.Node]time.Duration {
	resolutions := map[ast.Node]time.Duration{}
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.SelectorExpr:
			if resolution, ok := methodResolutions[node.Sel.Name]; ok {
				resolutions[node.X] = resolution
			}
		case *ast.CallExpr:
			method, ok := node.Fun.(*ast.SelectorExpr)
			if ok && slices.Contains(timeZoneMethods, method.Sel.Name) {
				resolutions[method.X] = resolutions[node]
			}
		}
	}
	return resolutions
}

// variableResolution returns the coarsest resolution at which a variable is converted to a number
// within scope. It returns 0 if the variable is also used in any other way.
func variableResolution(scope ast.Node, variable ast.Expr,
	resolutions map[ast.Node]time.Duration) time.Duration {
	target, ok := variable.(*ast.Ident)
	if !ok {
		return 0
	}

	var coarsest time.Duration
	for node := range ast.Preorder(scope) {
		use, ok := node.(*ast.Ident)
		if !ok || use == target || use.Name != target.Name {
			continue
		}
		if resolutions[use] == 0 {
			return 0
		}
		coarsest = max(coarsest, resolutions[use])
	}
	return coarsest
}

// isClientConstructor reports whether decl is a function such as MakeClerk or MakeLock.
func isClientConstructor(decl ast.Decl) bool {
	fn, ok := decl.(*ast.FuncDecl)
	return ok && (strings.HasSuffix(fn.Name.Name, "Clerk") || fn.Name.Name == "MakeLock")
}

// asTimeCall returns node as a call if it calls the named function of package time, and otherwise
// nil.
func asTimeCall(file *ast.File, node ast.Node, funcName string) *ast.CallExpr {
	call, ok := node.(*ast.CallExpr)
	if !ok {
		return nil
	}
	callee, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || callee.Sel.Name != funcName || !refersToPackage(file, callee.X, "time") {
		return nil
	}
	return call
}
