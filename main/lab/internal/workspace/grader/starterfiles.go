package grader

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/learn/skeleton"
)

// Students often hand in only the files that they edited. This file recognizes builds that fail
// for lack of a lab's starter files, and supplies substitutes where that is possible.

// A substitute provides declarations from a starter file.
type substitute struct {
	pkg             string   // name of the package
	file            string   // name of the starter file
	names           []string // undefined identifiers that show that the file is missing
	source          string   // Go source of the declarations
	extendsSkeleton bool     // whether source is appended to our own starter file of that name
}

var substitutes = []substitute{
	{
		pkg: "raft", file: "persister.go", names: []string{"Persister"},
		source: persisterMethods, extendsSkeleton: true,
	},
	{
		pkg: "raft", file: "util.go", names: []string{"DPrintf"},
		source: "package raft\nfunc DPrintf(string, ...any) (n int, err error) { return }",
	},
	{
		pkg: "raft", file: "util.go", names: []string{"Debug"},
		source: "package raft\nconst Debug = false",
	},
	{
		pkg: "mr", file: "rpc.go", names: []string{"coordinatorSock"},
		source: "package mr\nfunc coordinatorSock() string { return \"/var/tmp/824-mr\" }",
	},
	{
		pkg: "mr", file: "rpc.go", names: []string{"masterSock"},
		source: "package mr\nfunc masterSock() string { return \"/var/tmp/824-mr\" }",
	},
	{
		pkg: "mr", file: "rpc.go", names: []string{"ExampleArgs", "ExampleReply"},
		source: "package mr\ntype ExampleArgs struct{ X int }\ntype ExampleReply struct{ Y int }",
	},
}

// persisterMethods are the methods that the course's Persister has but the one in our starter code
// lacks.
const persisterMethods = `
func (p *Persister) SaveRaftState(state []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state = bytes.Clone(state)
}

func (p *Persister) SaveStateAndSnapshot(state, snapshot []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state, p.snapshot = bytes.Clone(state), bytes.Clone(snapshot)
}

func (p *Persister) SnapshotSize() int { return len(p.ReadSnapshot()) }

func (p *Persister) Copy() *Persister {
	p.mu.Lock()
	defer p.mu.Unlock()
	return &Persister{state: p.state, snapshot: p.snapshot}
}`

// buildWithStarterFiles builds target. If the build fails on undefined names that have
// substitutes, it adds those substitutes and builds again.
func (a *attempt) buildWithStarterFiles(ctx context.Context, target Target) (*BuildResult, error) {
	for {
		built, buildErr := a.Host.Build(ctx, target)
		added := false
		for _, undefined := range a.undefinedNames(buildErr, target.Dir) {
			for _, sub := range substitutes {
				if !sub.resolves(undefined) {
					continue
				}
				if err := a.addSubstitute(sub, undefined.dir); err != nil {
					return nil, err
				}
				added = true
			}
		}
		if !added {
			return built, buildErr
		}
	}
}

// resolves reports whether adding the substitute would define the name. A starter file that the
// student did hand in is never supplemented, and no substitute is added twice.
func (s substitute) resolves(undefined undefinedName) bool {
	dir := undefined.dir
	if !slices.Contains(s.names, undefined.name) || course.PackageName(dir) != s.pkg {
		return false
	}
	return !pathExists(filepath.Join(dir, s.file)) && !pathExists(s.pathIn(dir))
}

// pathIn returns the file in dir to which the substitute is written.
func (s substitute) pathIn(dir string) string {
	return filepath.Join(dir, "supplied-"+s.names[0]+".go")
}

// addSubstitute writes sub into dir, and mentions that in the report.
func (a *attempt) addSubstitute(sub substitute, dir string) error {
	remark := sub.file + " was not handed in, so lab supplied it"
	if !slices.Contains(a.remarks, remark) {
		a.remarks = append(a.remarks, remark)
	}

	var source []byte
	if sub.extendsSkeleton {
		source = skeleton.File(sub.pkg, sub.file)
	}
	source = append(source, sub.source...)
	return os.WriteFile(sub.pathIn(dir), source, 0o644)
}

// sharedNamePattern matches the names that a lab's client and server share, such as PutArgs.
var sharedNamePattern = regexp.MustCompile(`^(Err\w*|OK|Config|NShards|\w+Args|\w+Reply)$`)

// checkSharedDeclarations returns a refusal if a build in buildDir failed because the starter file
// with the shared RPC types is missing. Students extend that file, so it has no substitute.
func (a *attempt) checkSharedDeclarations(buildErr error, buildDir string) error {
	if a.code.IsModule {
		return nil
	}
	file := "common.go"
	if a.spec().Kind == syllabus.MapReduce {
		file = "rpc.go"
	}
	for _, undefined := range slices.Backward(a.undefinedNames(buildErr, buildDir)) {
		if strings.HasPrefix(course.PackageName(undefined.dir), "raft") { // Raft has no such file.
			continue
		}
		isFileMissing := !pathExists(filepath.Join(undefined.dir, file))
		if isFileMissing && sharedNamePattern.MatchString(undefined.name) {
			return handin.Refuse("it needs %s, and %s was not handed in", undefined.name, file)
		}
	}
	return nil
}

// An undefinedName is an identifier that the package in dir uses, but does not declare.
type undefinedName struct{ dir, name string }

// undefinedPattern matches "raft.go:12:5: undefined: DPrintf", and captures the file and the name.
var undefinedPattern = regexp.MustCompile(`(?m)^(\S.*?\.go):\d+(?::\d+)?: undefined: (\w+)`)

// undefinedNames returns the identifiers that a build in buildDir reported as undefined in the
// student's code. It returns nil if buildErr is not a compile error.
func (a *attempt) undefinedNames(buildErr error, buildDir string) []undefinedName {
	compileErr, ok := errors.AsType[*gotool.BuildError](buildErr)
	if !ok {
		return nil
	}
	var names []undefinedName
	for _, groups := range undefinedPattern.FindAllStringSubmatch(compileErr.Output, -1) {
		file := resolvePath(buildDir, groups[1])
		if gotool.IsWithin(a.copyDir(), file) {
			names = append(names, undefinedName{dir: filepath.Dir(file), name: groups[2]})
		}
	}
	return names
}
