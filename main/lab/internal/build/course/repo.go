package course

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// A lab describes a lab of the course that has a suite.
type lab struct {
	name    string
	begun   string   // the lab has not been started while this method is a stub
	suite   string   // the package of the suite
	start   string   // Go source for the arguments of RunCourse, except t and the options
	besides []string // the other packages that start refers to
	newer   bool     // added in 2024 or later, so its suite is in our module 6.5840
	daemon  string   // replaces start for code of 2026, unless it is ""
}

var labs = []lab{
	{name: "raft", begun: "GetState", suite: "raft/rafttest", start: "raft.Make"},
	{name: "kvraft", begun: "Get", suite: "kvraft/kvtest",
		start: "kvraft.StartKVServer, kvraft.MakeClerk"},
	{name: "shardctrler", begun: "Query", suite: "shardctrler/ctrltest",
		start: "shardctrler.StartServer, shardctrler.MakeClerk"},
	{name: "shardkv", begun: "Get", suite: "shardkv/shardtest",
		start: "shardkv.StartServer, shardkv.MakeClerk, shardctrler.StartServer, " +
			"shardctrler.MakeClerk",
		besides: []string{"shardctrler"}},
	{name: "mr", begun: "Done", suite: "mr/mrtest", start: "mr.MakeCoordinator, mr.Worker",
		daemon: `func(files []string, n int) *mr.Coordinator {
		return mr.MakeCoordinator(os.Getenv("MR_SOCKET"), files, n)
	}, func(mapf func(string, string) []mr.KeyValue, reducef func(string, []string) string) {
		mr.Worker(os.Getenv("MR_SOCKET"), mapf, reducef)
	}`},
	{name: "kvsrv", newer: true, begun: "Get", suite: "kvsrv1/srvtest",
		start:  "kvsrv.StartKVServer, kvsrv.MakeClerk",
		daemon: "tester.FstartDaemon(kvsrv.StartKVServer).Server, kvsrv.MakeClerk"},
	{name: kvsrv2024, newer: true, begun: "Get", suite: "kvsrv/srvtest",
		start: "kvsrv2024.StartKVServer, kvsrv2024.MakeClerk"},
	{name: "lock", newer: true, begun: "Acquire", suite: "kvsrv1/lock/locktest",
		start: "lock.MakeLock"},
	{name: "rsm", newer: true, begun: "Submit", suite: "kvraft1/rsm/rsmtest",
		start: "rsm.MakeRSM"},
	{name: "kvraft1", newer: true, begun: "Get", suite: "kvraft1/kvrafttest",
		start:  "kvraft.StartKVServer, kvraft.MakeClerk",
		daemon: "tester.FstartDaemon(kvraft.NewServer).Replica, kvraft.MakeClerk"},
	{name: "shardkv1", newer: true, begun: "InitConfig", suite: "shardkv1/shardtest",
		start: "shardctrler.MakeShardCtrler, shardgrp.StartServerShardGrp, shardkv.MakeClerk",
		daemon: "shardctrler.MakeShardCtrler, tester.FstartDaemon(shardgrp.NewServer).Replica, " +
			"shardkv.MakeClerk",
		besides: []string{"shardkv1/shardctrler", "shardkv1/shardgrp"}},
}

// kvsrv2024 is our name for the kvsrv of 2024. In 2025 a different lab took over that name.
const kvsrv2024 = "kvsrv2024"

// Lab returns our name for a lab of the repository.
func (r *Repo) Lab(name string) string {
	if name == "kvsrv" && !r.HasTester() && !r.LacksTester(name) {
		return kvsrv2024
	}
	return name
}

// theirName returns the name that a lab has in the course.
func theirName(lab string) string {
	if lab == kvsrv2024 {
		return "kvsrv"
	}
	return lab
}

// Has reports whether the course has a lab.
func Has(name string) bool {
	return slices.ContainsFunc(labs, func(l lab) bool { return l.name == name })
}

// Newer reports whether a lab was added to the course in 2024 or later.
func Newer(name string) bool {
	return slices.ContainsFunc(labs, func(l lab) bool { return l.name == name && l.newer })
}

// otherFolders maps a lab to its folder in other years: before 2021, or from 2025 on.
var otherFolders = map[string]string{"shardctrler": "shardmaster", "raft": "raft1",
	"kvsrv": "kvsrv1", kvsrv2024: "kvsrv", "lock": "kvsrv1/lock", "rsm": "kvraft1/rsm"}

// Repo is a repository of the course's labs.
type Repo struct {
	dir    string // the directory that has raft and so on: src
	module string // the path of its module; "" before the course had modules
	root   string // the directory of the module, or dir
	top    string // see [OpenAt]
	flat   string // the lab whose package is dir itself: see [OpenModule]
	year   int    // 0 until it is needed
	pinned bool   // by [Repo.SetYear]

	// NewestGo builds the code as today's Go, whatever its go.mod says or whether it has one.
	// Before Go 1.22, the iterations of a loop shared their variable.
	NewestGo bool
}

var moduleLine = regexp.MustCompile(`(?m)^module[ \t]+"?([^\s"]+)"?.*$`)

// Open finds the repository that dir is, contains, or is a package of. It also accepts a
// standalone MapReduce: see [Repo.Alone].
func Open(dir string) (*Repo, error) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if info, err := os.Stat(abs); err != nil {
		return nil, errors.Unwrap(err)
	} else if !info.IsDir() {
		return nil, errors.New("not a directory")
	}
	if standsAlone(abs) {
		return OpenAt(abs, "")
	}
	if lab := LabOf(abs); Has(lab) && IsModule(abs, lab) &&
		!strings.HasPrefix(filepath.Base(abs), lab) {
		return nil, ErrNoRepo // a standalone module is not part of the labs around it
	}
	candidates := []string{abs, filepath.Join(abs, "src")}
	if len(sources(abs)) > 0 {
		candidates = append(candidates, filepath.Dir(abs))
	}
	if !slices.ContainsFunc(candidates, hasLab) {
		candidates = Below(abs)
		if len(candidates) > 1 {
			return nil, fmt.Errorf("there are %d repositories of the course below it; "+
				"choose one, such as %s", len(candidates), candidates[len(candidates)-1])
		}
	}
	for _, candidate := range candidates {
		if !hasLab(candidate) {
			continue
		}
		if err := otherCourse(candidate); err != nil {
			return nil, err
		}
		return OpenAt(candidate, "")
	}
	return nil, ErrNoRepo
}

// ErrNoRepo means that a directory has no code for the course.
var ErrNoRepo = contract.Errorf(
	"no repository of the course: there is no raft/*.go or src/raft/*.go, nor another lab's")

// OpenAt opens the repository whose packages are in dir, an absolute path. It reads nothing above
// the directory top, unless that is "".
func OpenAt(dir, top string) (*Repo, error) {
	r := &Repo{dir: dir, root: dir, top: top}
	if root := nearest("go.mod", dir, top); root != "" {
		r.root, r.module = root, ModulePath(root)
		if r.module == "" {
			return nil, missing("%s has no module line", filepath.Join(root, "go.mod"))
		}
	}
	return r, nil
}

// PackageDir returns the directory of a lab's package if dir holds a repository's packages, and
// otherwise "".
func PackageDir(dir, lab string) string {
	pkg := (&Repo{dir: dir}).Dir(lab)
	if !Has(lab) || (!hasLab(dir) && lab != "shardctrler" &&
		(!Newer(lab) || pkg != filepath.Join(dir, Place(lab)))) {
		return ""
	}
	return pkg
}

// Below returns the directories with labs up to four levels below dir. People keep the course
// among other projects, or keep one copy of it for each lab.
func Below(dir string) (found []string) {
	const levels = 4
	_ = filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		rel, _ := filepath.Rel(dir, name)
		switch {
		case err != nil || !d.IsDir():
			return nil
		case hasLab(name):
			found = append(found, name)
			return fs.SkipDir
		case rel != "." && strings.HasPrefix(d.Name(), "."),
			strings.Count(rel, string(filepath.Separator)) >= levels-1:
			return fs.SkipDir
		}
		return nil
	})
	return found
}

// hasLab reports whether a directory has the package of a lab.
func hasLab(dir string) bool {
	return slices.ContainsFunc(
		[]string{"raft", "raft1", "kvraft", "shardkv", "mr", "kvsrv", "kvsrv1"},
		func(name string) bool { return len(sources(filepath.Join(dir, name))) > 0 })
}

// Dir returns the directory of a lab's package, "" if there is none.
func (r *Repo) Dir(lab string) string {
	if (lab == "mr" && r.Alone()) || (r.flat != "" && theirName(lab) == r.flat) {
		return r.dir
	}
	if strings.HasPrefix(lab, "shardkv1/") && PackageName(r.Dir("shardkv1")) == "shardkv1" {
		return r.Dir("shardkv1") // lab new puts the course's three packages into one
	}
	names := []string{lab, otherFolders[lab]}
	if r.flat == "shardkv" && lab == "shardctrler" {
		names = append(names, Earlier+"/"+lab)
	}
	if r.superseded(lab) {
		slices.Reverse(names)
	}
	for _, name := range names {
		if dir := filepath.Join(r.dir, name); name != "" && len(sources(dir)) > 0 {
			return dir
		}
	}
	return ""
}

// superseded reports whether a folder such as raft is left over from an earlier year: the
// repository is of 2025 or later, and its raft1 is no longer a stub.
func (r *Repo) superseded(name string) bool {
	if otherFolders[name] != name+"1" || len(sources(filepath.Join(r.dir, name))) == 0 ||
		!r.HasTester() {
		return false
	}
	pkg := parseSource(filepath.Join(r.dir, name+"1"))
	i := slices.IndexFunc(labs, func(l lab) bool { return l.name == name })
	_, stub := pkg.stubs()[labs[i].begun]
	return !stub
}

// String returns the directory.
func (r *Repo) String() string { return r.dir }
