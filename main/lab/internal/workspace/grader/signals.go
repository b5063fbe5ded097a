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
	// killingCall matches the calls with which code can signal its own process. It includes exit
	// statuses such as 137, which look like death by a signal.
	killingCall = regexp.MustCompile(
		`^((syscall|unix)\.(Kill|Tgkill)\(|os\.FindProcess\(|os\.Exit\(1[234]\d\))`)

	// signalZero matches the end of a call such as syscall.Kill(pid, 0), which sends no signal and
	// only tests whether the process exists.
	signalZero = regexp.MustCompile(`, (0|\w+\.Signal\(0\))\)$`)
)

// canKillItself reports whether the lab's package contains a call that can kill its process. If
// not, death by a signal is never the student's fault: the machine may be short of memory, for
// example. Files that cannot be read count in the student's favor.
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
			if killingCall.MatchString(text) && !signalZero.MatchString(text) {
				return true
			}
		}
	}
	return false
}
