package grader

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

var (
	// killCallPattern matches the calls with which code can signal its own process. It includes
	// exit statuses such as 137, which look like termination by a signal.
	killCallPattern = regexp.MustCompile(
		`^((syscall|unix)\.(Kill|Tgkill)\(|os\.FindProcess\(|os\.Exit\(1[234]\d\))`)

	// signalZeroPattern matches the end of a call such as syscall.Kill(pid, 0), which sends no
	// signal and only tests whether the process exists.
	signalZeroPattern = regexp.MustCompile(`, (0|\w+\.Signal\(0\))\)$`)
)

// canKillItself reports whether the lab's package contains a call that can kill its process.
// Without such a call, termination by a signal is attributed to the machine, for example to its
// out-of-memory killer, and not to the student. Unreadable files are assumed to contain no such
// call.
func (a *attempt) canKillItself() bool {
	dir := a.codeDir()
	if a.repo != nil {
		dir = a.repo.Dir(a.lab)
	}
	files, _ := os.ReadDir(dir)
	for _, file := range files {
		if filepath.Ext(file.Name()) != ".go" || strings.HasSuffix(file.Name(), "_test.go") {
			continue
		}
		source, err := os.ReadFile(filepath.Join(dir, file.Name()))
		if err == nil && sendsSignal(source) {
			return true
		}
	}
	return false
}

// sendsSignal reports whether the Go source contains a call that can kill its process.
func sendsSignal(source []byte) bool {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		return false
	}
	for node := range ast.Preorder(file) {
		if call, ok := node.(*ast.CallExpr); ok {
			text := types.ExprString(call)
			if killCallPattern.MatchString(text) && !signalZeroPattern.MatchString(text) {
				return true
			}
		}
	}
	return false
}
