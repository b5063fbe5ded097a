package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
)

// A ReachError says that a MapReduce may access real files or sockets despite the stand-ins, so it
// can only run as real processes.
type ReachError struct {
	At   token.Position
	What string
}

func (e *ReachError) Error() string {
	return fmt.Sprintf("%s:%d %s", filepath.Base(e.At.Filename), e.At.Line, e.What)
}

// standIns is the folder of our packages that replace [systemPackages] in a MapReduce.
const standIns = "/mr/mrtest/standin/"

// systemPackages are the standard packages that have a stand-in of the same name. Code that uses
// something which the stand-in lacks does not build.
var systemPackages = []string{"io/ioutil", "log", "net", "net/http", "net/rpc", "os",
	"path/filepath"}

var (
	// reaching matches the other standard packages that can access real files or sockets.
	reaching = regexp.MustCompile(`^(C|archive/zip|crypto/(tls|x509)|database|debug|embed|` +
		`expvar|flag|go|html/template|log/syslog|mime|net|os|plugin|` +
		`runtime/(coverage|pprof|trace)|syscall|testing|text/template)(/|$)`)
	// harmless matches the exceptions to reaching, and the libraries that do I/O only through the
	// names in opening. It leaves out their subpackages, such as the syslog hook of logrus.
	harmless = regexp.MustCompile(`^(net/(url|netip)|` +
		`golang\.org/x/(exp/(constraints|maps|rand|slices|slog)|sync/\w+|text/(cases|language))|` +
		`go\.uber\.org/(atomic|multierr|zap|zap/zapcore)|github\.com/(` +
		`(google|gofrs|pborman)/uuid|satori/go\.uuid|rs/zerolog(/log)?|sirupsen/logrus|` +
		`pkg/errors|samber/lo|fatih/color|davecgh/go-spew/spew|emirpasic/gods/.*|` +
		`deckarep/golang-set|avast/retry-go))(/v\d+)?$`)
	// opening matches, by library, the names that make it do I/O, also within a JSON
	// configuration. zap opens files, and some UUID versions read the address of a network
	// interface.
	opening = map[string]*regexp.Regexp{
		"zap":  regexp.MustCompile(`(?i:\b(Error)?OutputPaths\b)|^zap\.Open$`),
		"uuid": regexp.MustCompile(`^uuid\.(NewUUID|NewV[126]|NewDCE\w+|Node\w+)$`),
	}
	// downloaded matches the paths that are not of the standard library.
	downloaded = regexp.MustCompile(`^[^/]*\.`)
)

// checkReach returns a [ReachError] if a package's files can access real files or sockets.
func (w *writer) checkReach(dir string, fset *token.FileSet, files []*ast.File) error {
	var patterns []*regexp.Regexp // those of opening for the imported libraries
	for _, file := range files {
		for _, spec := range file.Imports {
			name, _ := strconv.Unquote(spec.Path.Value)
			if w.reaches(dir, name) {
				return &ReachError{fset.Position(spec.Pos()),
					fmt.Sprintf("imports %s, which has no stand-in", name)}
			}
			if pattern := opening[likelyName(name)]; pattern != nil {
				patterns = append(patterns, pattern)
			}
		}
	}
	for _, pattern := range patterns {
		if at, used := firstMatch(files, pattern); used != "" {
			return &ReachError{fset.Position(at),
				fmt.Sprintf("uses %s, by which a library reaches past the stand-ins", used)}
		}
	}
	return nil
}

// reaches reports whether a package that dir imports can access real files or sockets.
func (w *writer) reaches(dir, name string) bool {
	renamed, local := w.imported(dir, name)
	if local != "" || simulated[name] != "" || slices.Contains(systemPackages, name) ||
		renamed == w.kit.Path+"/labgob" || renamed == w.kit.Path+"/labrpc" {
		return false
	}
	return !harmless.MatchString(name) &&
		(reaching.MatchString(name) || downloaded.MatchString(renamed))
}

// firstMatch returns the first match of a pattern in a name, a qualified name or a literal.
func firstMatch(files []*ast.File, pattern *regexp.Regexp) (at token.Pos, match string) {
	for _, file := range files {
		for n := range ast.Preorder(file) {
			switch n.(type) {
			case *ast.Ident, *ast.SelectorExpr, *ast.BasicLit:
				match = pattern.FindString(types.ExprString(n.(ast.Expr)))
				if match != "" {
					return n.Pos(), match
				}
			}
		}
	}
	return token.NoPos, ""
}
