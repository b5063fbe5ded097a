package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"strings"
)

// To simulate a student's MapReduce, packages such as os and net/rpc are replaced with stand-ins,
// which offer the same API on a simulated disk and network. This file detects code that could
// bypass the stand-ins and do real I/O.

// A RealIOError reports that a MapReduce may access real files or sockets. Such code can't be
// simulated, and must run as real processes.
type RealIOError struct {
	Position token.Position
	Reason   string // such as "imports os/exec, which has no stand-in"
}

func (e *RealIOError) Error() string {
	return fmt.Sprintf("%s:%d %s", filepath.Base(e.Position.Filename), e.Position.Line, e.Reason)
}

// mapReduceStandInDir is the location of the stand-ins, relative to the library's module path.
const mapReduceStandInDir = "/mr/mrtest/standin/"

// simulatedIOPackages are the standard packages that have a stand-in. Code that uses a function
// that the stand-in lacks fails to compile.
var simulatedIOPackages = []string{
	"io/ioutil", "log", "net", "net/http", "net/rpc", "os", "path/filepath",
}

// standardIOImport matches the standard packages that can access files or sockets, along with
// their subpackages.
var standardIOImport = regexp.MustCompile(
	`^(C|archive/zip|crypto/(tls|x509)|database|debug|embed|expvar|flag|go|html/template|` +
		`log/syslog|mime|net|os|plugin|runtime/(coverage|pprof|trace)|syscall|testing|` +
		`text/template)(/|$)`)

// allowedImportPatterns match the packages that are known not to open files or sockets, except
// through the APIs in [libraryIONames]. A pattern does not cover subpackages, such as the syslog
// hook of logrus.
var allowedImportPatterns = []string{
	`net/(url|netip)`,
	`golang\.org/x/exp/(constraints|maps|rand|slices|slog)`,
	`golang\.org/x/sync/\w+`,
	`golang\.org/x/text/(cases|language)`,
	`go\.uber\.org/(atomic|multierr|zap|zap/zapcore)`,
	`github\.com/(google|gofrs|pborman)/uuid`,
	`github\.com/avast/retry-go`,
	`github\.com/davecgh/go-spew/spew`,
	`github\.com/deckarep/golang-set`,
	`github\.com/emirpasic/gods/.*`,
	`github\.com/fatih/color`,
	`github\.com/pkg/errors`,
	`github\.com/rs/zerolog(/log)?`,
	`github\.com/samber/lo`,
	`github\.com/satori/go\.uuid`,
	`github\.com/sirupsen/logrus`,
}

// allowedImport matches any of allowedImportPatterns, with an optional suffix such as "/v2".
var allowedImport = regexp.MustCompile(
	`^(` + strings.Join(allowedImportPatterns, "|") + `)(/v\d+)?$`)

// libraryIONames maps the name of an allowed package to the parts of its API that do real I/O.
var libraryIONames = map[string]*regexp.Regexp{
	// zap opens log files. OutputPaths may also appear in a string with a JSON configuration.
	"zap": regexp.MustCompile(`(?i:\b(Error)?OutputPaths\b)|^zap\.Open$`),
	// Some versions of UUIDs contain the address of a network interface.
	"uuid": regexp.MustCompile(`^uuid\.(NewUUID|NewV[126]|NewDCE\w+|Node\w+)$`),
}

// checkNoRealIO returns a [RealIOError] if pkg, the package in dir, may do real I/O.
func (w *moduleWriter) checkNoRealIO(dir string, pkg *parsedPackage) error {
	for _, file := range pkg.files {
		for _, spec := range file.Imports {
			if importPath := importPathOf(spec); w.importAllowsRealIO(dir, importPath) {
				reason := fmt.Sprintf("imports %s, which has no stand-in", importPath)
				return &RealIOError{Position: pkg.fset.Position(spec.Pos()), Reason: reason}
			}
		}
	}

	for _, importPath := range importPaths(pkg.files) {
		ioNames, ok := libraryIONames[guessPackageName(importPath)]
		if !ok {
			continue
		}
		if pos, name := findFirstUse(pkg.files, ioNames); name != "" {
			reason := fmt.Sprintf("uses %s, by which a library reaches past the stand-ins", name)
			return &RealIOError{Position: pkg.fset.Position(pos), Reason: reason}
		}
	}
	return nil
}

// importAllowsRealIO reports whether importPath, imported by the package in dir, gives access to
// real files or sockets. It assumes that every unknown third-party package does.
func (w *moduleWriter) importAllowsRealIO(dir, importPath string) bool {
	target := w.resolveImport(dir, importPath)
	if target.sourceDir != "" {
		return false // another of the student's packages, which is checked separately
	}
	_, hasStandIn := w.standInFor(importPath)
	isFromLibrary := target.path == w.kit.ModulePath+"/labgob" ||
		target.path == w.kit.ModulePath+"/labrpc"
	if hasStandIn || isFromLibrary || allowedImport.MatchString(importPath) {
		return false
	}

	firstElement, _, _ := strings.Cut(target.path, "/")
	isThirdParty := strings.Contains(firstElement, ".")
	return isThirdParty || standardIOImport.MatchString(importPath)
}

// findFirstUse returns the position and the text of the first match of pattern in an identifier, a
// selector expression or a literal. The text is "" if nothing matches.
func findFirstUse(files []*ast.File, pattern *regexp.Regexp) (token.Pos, string) {
	for _, file := range files {
		for node := range ast.Preorder(file) {
			switch node.(type) {
			case *ast.Ident, *ast.SelectorExpr, *ast.BasicLit:
				if match := pattern.FindString(types.ExprString(node.(ast.Expr))); match != "" {
					return node.Pos(), match
				}
			}
		}
	}
	return token.NoPos, ""
}
