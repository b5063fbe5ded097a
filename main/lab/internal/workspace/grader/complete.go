package grader

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/learn/skeleton"
)

// A supplement is a file that students get with a lab, and so may not hand in.
type supplement struct {
	pkg, file string
	names     []string // of its declarations, those that show that it is missing
	skeleton  bool     // its text begins with that of the skeleton's file
	text      string
}

var supplements = []supplement{
	{pkg: "raft", file: "persister.go", names: []string{"Persister"}, skeleton: true, text: `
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
}`},
	{pkg: "raft", file: "util.go", names: []string{"DPrintf"},
		text: "package raft\nfunc DPrintf(string, ...any) (n int, err error) { return }"},
	{pkg: "raft", file: "util.go", names: []string{"Debug"},
		text: "package raft\nconst Debug = false"},
	{pkg: "mr", file: "rpc.go", names: []string{"coordinatorSock"},
		text: "package mr\nfunc coordinatorSock() string { return \"/var/tmp/824-mr\" }"},
	{pkg: "mr", file: "rpc.go", names: []string{"masterSock"},
		text: "package mr\nfunc masterSock() string { return \"/var/tmp/824-mr\" }"},
	{pkg: "mr", file: "rpc.go", names: []string{"ExampleArgs", "ExampleReply"},
		text: "package mr\ntype ExampleArgs struct{ X int }\ntype ExampleReply struct{ Y int }"},
	// The skeleton had this file before it had a wire format.
	{pkg: "pow", file: "block.go", names: []string{"Block", "Payment"}, text: `package pow
type Hash = [32]byte
type Block struct{ Prev Hash }
type Payment struct {
	From, To string
	Amount   int64
}
const Reward = 50
func Supply(height int) int64 { return Reward * int64(height) }`},
}

var undefined = regexp.MustCompile(`(?m)^(\S.*?\.go):\d+(?::\d+)?: undefined: (\w+)`)

// lacking calls each with every name that a failed build in dir did not find in the student's
// code, and with the folder of that package.
func (a *attempt) lacking(buildErr error, dir string, each func(folder, name string)) {
	broken, ok := errors.AsType[*gotool.BuildError](buildErr)
	if !ok {
		return
	}
	for _, m := range undefined.FindAllStringSubmatch(broken.Output, -1) {
		file := m[1]
		if !filepath.IsAbs(file) {
			file = filepath.Join(dir, file)
		}
		if within(a.top(), file) {
			each(filepath.Dir(file), m[2])
		}
	}
}

// complete adds the supplements that a failed build in dir has missed, and reports whether there
// were any. A file that the student has handed in stays as it is.
func (a *attempt) complete(buildErr error, dir string) (added bool, err error) {
	a.lacking(buildErr, dir, func(folder, name string) {
		for _, s := range supplements {
			path := filepath.Join(folder, "supplied-"+s.names[0]+".go")
			if !slices.Contains(s.names, name) || course.PackageName(folder) != s.pkg ||
				exists(filepath.Join(folder, s.file)) || exists(path) {
				continue
			}
			var text []byte
			if s.skeleton {
				text = skeleton.File(s.pkg, s.file)
			}
			added, err = true, errors.Join(err, os.WriteFile(path, append(text, s.text...), 0o644))
			remark := s.file + " was not handed in, so lab supplied it"
			if !slices.Contains(a.remarks, remark) {
				a.remarks = append(a.remarks, remark)
			}
		}
	})
	return added, err
}

// shared matches what the course declares in files that students get, and then add to.
var shared = regexp.MustCompile(`^(Err\w*|OK|Config|NShards|\w+Args|\w+Reply)$`)

// incomplete returns a refusal if a failed build in dir has missed such a file, which nobody else
// can supply.
func (a *attempt) incomplete(buildErr error, dir string) (refusal error) {
	a.lacking(buildErr, dir, func(folder, name string) {
		file := "common.go"
		if a.lab == "mr" {
			file = "rpc.go"
		}
		if shared.MatchString(name) && !a.code.Module && !exists(filepath.Join(folder, file)) &&
			!strings.HasPrefix(course.PackageName(folder), "raft") {
			refusal = handin.Refuse("it needs %s, and %s was not handed in", name, file)
		}
	})
	return refusal
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
