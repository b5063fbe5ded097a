package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"6.824/main/lab/internal/build/edit"
	"6.824/main/lab/internal/build/instrument"
)

// A source is a package of the repository.
type source struct {
	fset  *token.FileSet
	files []*ast.File
}

// copy copies a package, and those that it imports.
func (w *writer) copy(dir string) (*source, error) {
	if pkg, ok := w.done[dir]; ok {
		return pkg, nil
	}
	if !filepath.IsLocal(w.rel(dir)) {
		return nil, missing("the imported package %s is outside of the repository", dir)
	}
	pkg := &source{fset: token.NewFileSet()}
	w.done[dir] = pkg
	to := filepath.Join(w.dir, theirs, w.rel(dir))
	if err := os.MkdirAll(to, 0o755); err != nil {
		return nil, err
	}
	texts := map[string][]byte{}
	for _, name := range w.sources(dir) {
		text, err := w.read(name)
		if err != nil {
			return nil, err
		}
		file, err := edit.Parse(pkg.fset, name, text)
		if err != nil {
			return nil, w.syntaxError(err)
		}
		pkg.files = append(pkg.files, file)
		edits, err := w.renamed(dir, file)
		if err != nil {
			return nil, err
		}
		edits = append(append(edits, w.inProcess(dir, file)...), w.resultTypes(dir, file)...)
		edits = append(edits, w.clocks(file)...)
		edits = append(edits, w.guards(file)...)
		edits = append(edits, w.logFiles(file)...)
		edits = append(edits, commandTypes(file)...)
		if w.own {
			edits = append(edits, w.exits(file)...)
		} else {
			edits = append(edits, w.socket(file)...)
		}
		texts[name] = edit.Apply(edits, file, text)
	}
	if !w.own && w.lab.name != "mr" {
		others, _ := filepath.Glob(filepath.Join(w.repo.dir, "*", "*.go"))
		instrument.TellSaves(texts, w.savedPackage(), others...)
	}
	for name, text := range texts {
		out := fmt.Appendf(nil, "//line %s:1:1\n%s", name, text)
		if err := os.WriteFile(filepath.Join(to, copied(name)), out, 0o644); err != nil {
			return nil, err
		}
	}
	if err := w.writeStart(dir, to); err != nil {
		return nil, err
	}
	return pkg, copyAssets(dir, to)
}

// renamed copies the packages that a file imports, and returns the edits that rename its imports.
func (w *writer) renamed(dir string, file *ast.File) (edits []edit.Edit, err error) {
	for _, spec := range file.Imports {
		from, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			return nil, err
		}
		to, local := w.imported(dir, from)
		w.labrpc = w.labrpc || to == w.kit.Path+"/labrpc" || to == today+"/labrpc"
		w.newer = w.newer || strings.HasPrefix(to, today+"/")
		if name := strings.TrimSuffix(importedAs(spec), "1"); local == "" &&
			(to != from || strings.HasPrefix(from, w.repo.module+"/")) {
			if w.replaced == nil {
				w.replaced = map[string]string{}
			}
			w.replaced[name] = from
		}
		if from == w.moved.path && spec.Name == nil {
			edits = append(edits, edit.Replace(spec.Path.Pos(), len(spec.Path.Value),
				w.moved.name+" "+strconv.Quote(to)))
			continue
		}
		if local != "" {
			if _, err := w.copy(local); err != nil {
				return nil, err
			}
		}
		edits = append(edits, edit.Replace(spec.Path.Pos(), len(spec.Path.Value),
			strconv.Quote(to)))
	}
	return edits, nil
}

// socket returns the edits that give each MapReduce job its own socket. The course's code has only
// one per user.
func (w *writer) socket(file *ast.File) []edit.Edit {
	if !w.real() {
		return nil
	}
	for f := range funcDecls(file) {
		if f.Body != nil && (f.Name.Name == "coordinatorSock" || f.Name.Name == "masterSock") {
			return []edit.Edit{edit.Insert(file.Name.End(), `; import labos "os"`),
				edit.Insert(f.Body.Lbrace+1,
					` if s := labos.Getenv("MR_SOCKET"); s != "" { return s }; `)}
		}
	}
	return nil
}

// logFiles returns the edits that remove O_EXCL. Code may insist on a new log file because go test
// is one process, but lab starts many.
func (w *writer) logFiles(file *ast.File) (edits []edit.Edit) {
	if w.lab.name == "mr" { // its files are data
		return nil
	}
	for n := range ast.Preorder(file) {
		if flag, ok := n.(*ast.SelectorExpr); ok && flag.Sel.Name == "O_EXCL" {
			edits = append(edits, edit.Insert(flag.Pos(), "(0*"), edit.Insert(flag.End(), ")"))
		}
	}
	return edits
}

// commandTypes returns the edits that turn "type Command interface{}" into an alias. The course's
// tests can call a Start that takes such a type, but without the alias the Raft would not
// implement the suite's interface.
func commandTypes(file *ast.File) (edits []edit.Edit) {
	if file.Name.Name != "raft" {
		return nil
	}
	for n := range ast.Preorder(file) {
		if t, ok := n.(*ast.TypeSpec); ok && !t.Assign.IsValid() && t.TypeParams == nil &&
			slices.Contains([]string{"any", "interface{}"}, types.ExprString(t.Type)) {
			edits = append(edits, edit.Insert(t.Name.End(), " ="))
		}
	}
	return edits
}

// rel returns the path of a package in its module.
func (w *writer) rel(dir string) string {
	if rest, ok := strings.CutPrefix(dir, w.kit.today()); ok {
		dir = w.repo.dir + rest
	}
	rel, err := filepath.Rel(w.repo.root, dir)
	if err != nil {
		return filepath.Base(dir)
	}
	return rel
}

const goDeadlock = "github.com/sasha-s/go-deadlock"

// simulated maps packages to our stand-ins, which let unchanged code run in a simulation.
var simulated = map[string]string{
	"crypto/rand":  "/labrpc/labtest/standin/rand",
	"math/rand/v2": "/labrpc/labtest/standin/rand2",
	"sync":         "/labrpc/labtest/standin/sync",
	goDeadlock:     "/labrpc/labtest/standin/deadlock",
}

// standard matches the paths of the standard library whose last element may also name a folder of
// a repository.
var standard = regexp.MustCompile(`^(container|crypto|encoding|errors|hash|io|log|maps|math|` +
	`net|os|path|runtime|slices|sort|strings|sync|text|time)(/|$)`)

// imported returns the new path of an import in the directory by. If the import refers to a
// package of the repository, it also returns that package's directory.
func (w *writer) imported(by, name string) (renamed, dir string) {
	if stand, ok := simulated[name]; ok && !w.real() {
		return w.kit.Path + stand, ""
	}
	if w.simulatesProcesses() && slices.Contains(systemPackages, name) {
		return w.kit.Path + standIns + path.Base(name), ""
	}
	if w.own {
		if renamed, dir := w.ours(by, name); renamed != "" {
			return renamed, dir
		}
	}
	switch rest, inside := strings.CutPrefix(name, w.repo.module+"/"); {
	case strings.HasPrefix(name, "."): // without modules
		dir = filepath.Join(by, name)
	case inside && w.repo.module != "":
		dir = filepath.Join(w.repo.root, rest)
	case standard.MatchString(name): // a folder rand is not math/rand
	case w.repo.module == "": // in a GOPATH: raft, or github.com/me/6.824/src/raft
		w.modular = w.modular || strings.HasPrefix(name, w.kit.Path+"/") ||
			strings.HasPrefix(name, today+"/")
		for rest, ok := name, true; ok && dir == ""; _, rest, ok = strings.Cut(rest, "/") {
			if at := filepath.Join(w.repo.dir, rest); w.isKit(at) || len(sources(at)) > 0 {
				dir = at
			}
		}
	}
	if w.isKit(dir) {
		return path.Join(w.kit.Path, filepath.Base(dir)), ""
	}
	if dir != "" && !w.own { // the course's labrpc in another folder
		if names := declared(parse(sources(dir))); names["MakeNetwork"] && names["ClientEnd"] {
			w.moved.path, w.moved.name = name, PackageName(dir)
			return w.kit.Path + "/labrpc", ""
		}
	}
	if shared, ok := w.shared(dir); ok {
		return shared, ""
	}
	if dir == "" || len(sources(dir)) == 0 {
		return name, ""
	}
	return path.Join(theirs, filepath.ToSlash(w.rel(dir))), dir
}

// shared returns the path of our replacement for a package of the course whose types a suite
// shares with the code under test. Nothing is replaced if the repository's own tester is used.
func (w *writer) shared(dir string) (ours string, ok bool) {
	if w.own || w.kit.Tester == TheirTester {
		return "", false
	}
	rel, err := filepath.Rel(w.repo.dir, dir)
	rel = filepath.ToSlash(rel)
	return today + "/" + rel, err == nil && slices.Contains([]string{tester, "raftapi", "kvtest1",
		"models1", "shardkv1/shardcfg"}, rel)
}

// messages is the package with the requests and replies of the stores since 2025.
const messages = "kvsrv1/rpc"

// resultTypes returns the edits that make Err and Tversion aliases of our types, since they occur
// in a store's signatures. The rest of the package is kept, because students add fields to the
// requests.
func (w *writer) resultTypes(dir string, file *ast.File) (edits []edit.Edit) {
	if w.own || w.kit.Tester == TheirTester ||
		dir != filepath.Join(w.repo.dir, filepath.FromSlash(messages)) {
		return nil
	}
	ast.Inspect(file, func(n ast.Node) bool {
		t, ok := n.(*ast.TypeSpec)
		if ok && !t.Assign.IsValid() && (t.Name.Name == "Err" || t.Name.Name == "Tversion") {
			edits = append(edits, edit.Replace(t.Name.End(), int(t.End()-t.Name.End()),
				" = labours."+t.Name.Name))
		}
		return true
	})
	if len(edits) > 0 {
		edits = append(edits, edit.Insert(file.Name.End(),
			fmt.Sprintf("; import labours %q", today+"/"+messages)))
	}
	return edits
}

// isKit reports whether dir is the repository's labrpc or labgob, which ours replace.
func (w *writer) isKit(dir string) bool {
	base := filepath.Base(dir)
	above := filepath.Dir(dir)
	return (above == w.repo.dir || above == w.repo.root) && (base == "labrpc" || base == "labgob")
}
