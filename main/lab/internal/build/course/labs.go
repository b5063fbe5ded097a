package course

import "strings"

// A labSpec describes a lab of the course for which the library has a test suite.
type labSpec struct {
	name       string
	since2024  bool     // whether the lab was added in 2024 or later
	companions []string // other packages of the student's that the suite needs

	// suitePackage is the path of the suite within its module. That is the library's nested module
	// 6.5840 if since2024 is set, and otherwise the main module.
	suitePackage string

	// essentialMethod is a method that every test needs. If the student has not implemented it,
	// the lab is considered not started.
	essentialMethod string

	// constructors is Go source for the functions that are passed to the suite's RunCourse.
	constructors string

	// constructors2026, if not empty, replaces constructors for code with the API of 2026.
	constructors2026 string
}

// packages returns the lab's own package, followed by its companions.
func (l labSpec) packages() []string { return append([]string{l.name}, l.companions...) }

// kvsrv2024 is the library's name for the lab kvsrv of 2024. In 2025, the course reused the name
// kvsrv for a different lab.
const kvsrv2024 = "kvsrv2024"

var labSpecs = []labSpec{
	{
		name:            "raft",
		suitePackage:    "raft/rafttest",
		essentialMethod: "GetState",
		constructors:    "raft.Make",
	},
	{
		name:            "kvraft",
		suitePackage:    "kvraft/kvtest",
		essentialMethod: "Get",
		constructors:    "kvraft.StartKVServer, kvraft.MakeClerk",
	},
	{
		name:            "shardctrler",
		suitePackage:    "shardctrler/ctrltest",
		essentialMethod: "Query",
		constructors:    "shardctrler.StartServer, shardctrler.MakeClerk",
	},
	{
		name:            "shardkv",
		companions:      []string{"shardctrler"},
		suitePackage:    "shardkv/shardtest",
		essentialMethod: "Get",
		constructors: "shardkv.StartServer, shardkv.MakeClerk, " +
			"shardctrler.StartServer, shardctrler.MakeClerk",
	},
	{
		name:             "mr",
		suitePackage:     "mr/mrtest",
		essentialMethod:  "Done",
		constructors:     "mr.MakeCoordinator, mr.Worker",
		constructors2026: mapReduceConstructors2026,
	},
	{
		name:             "kvsrv",
		since2024:        true,
		suitePackage:     "kvsrv1/srvtest",
		essentialMethod:  "Get",
		constructors:     "kvsrv.StartKVServer, kvsrv.MakeClerk",
		constructors2026: "tester.FstartDaemon(kvsrv.StartKVServer).Server, kvsrv.MakeClerk",
	},
	{
		name:            kvsrv2024,
		since2024:       true,
		suitePackage:    "kvsrv/srvtest",
		essentialMethod: "Get",
		constructors:    "kvsrv2024.StartKVServer, kvsrv2024.MakeClerk",
	},
	{
		name:            "lock",
		since2024:       true,
		suitePackage:    "kvsrv1/lock/locktest",
		essentialMethod: "Acquire",
		constructors:    "lock.MakeLock",
	},
	{
		name:            "rsm",
		since2024:       true,
		suitePackage:    "kvraft1/rsm/rsmtest",
		essentialMethod: "Submit",
		constructors:    "rsm.MakeRSM",
	},
	{
		name:             "kvraft1",
		since2024:        true,
		suitePackage:     "kvraft1/kvrafttest",
		essentialMethod:  "Get",
		constructors:     "kvraft.StartKVServer, kvraft.MakeClerk",
		constructors2026: "tester.FstartDaemon(kvraft.NewServer).Replica, kvraft.MakeClerk",
	},
	{
		name:            "shardkv1",
		since2024:       true,
		companions:      []string{"shardkv1/shardctrler", "shardkv1/shardgrp"},
		suitePackage:    "shardkv1/shardtest",
		essentialMethod: "InitConfig",
		constructors: "shardctrler.MakeShardCtrler, " +
			"shardgrp.StartServerShardGrp, shardkv.MakeClerk",
		constructors2026: "shardctrler.MakeShardCtrler, " +
			"tester.FstartDaemon(shardgrp.NewServer).Replica, shardkv.MakeClerk",
	},
}

// mapReduceConstructors2026 supplies the socket name that both constructors take since 2026.
const mapReduceConstructors2026 = `func(files []string, n int) *mr.Coordinator {
		return mr.MakeCoordinator(os.Getenv("MR_SOCKET"), files, n)
	}, func(mapf func(string, string) []mr.KeyValue, reducef func(string, []string) string) {
		mr.Worker(os.Getenv("MR_SOCKET"), mapf, reducef)
	}`

// alternativeDirs maps the name of a lab to the other directory name that the course used for the
// lab in some years.
var alternativeDirs = map[string]string{
	"shardctrler": "shardmaster", // until 2020
	kvsrv2024:     "kvsrv",
	// Since 2025:
	"raft":  "raft1",
	"kvsrv": "kvsrv1",
	"lock":  "kvsrv1/lock",
	"rsm":   "kvraft1/rsm",
}

func findLabSpec(name string) (labSpec, bool) {
	for _, spec := range labSpecs {
		if spec.name == name {
			return spec, true
		}
	}
	return labSpec{}, false
}

// IsLab reports whether name is a lab of the course for which the library has a suite.
func IsLab(name string) bool {
	_, ok := findLabSpec(name)
	return ok
}

// IsLabSince2024 reports whether the named lab was added to the course in 2024 or later.
func IsLabSince2024(name string) bool {
	spec, ok := findLabSpec(name)
	return ok && spec.since2024
}

// nameInCourse converts the library's name for a lab to the name that students know.
func nameInCourse(lab string) string {
	if lab == kvsrv2024 {
		return "kvsrv"
	}
	return lab
}

// NormalizeLabName replaces the old lab name shardmaster with shardctrler in an argument of the
// form "lab" or "lab/test".
func NormalizeLabName(arg string) string {
	lab, _, _ := strings.Cut(arg, "/")
	if lab == "shardmaster" {
		return "shardctrler" + arg[len(lab):]
	}
	return arg
}

// ExpectedLabDir returns the slash-separated directory in which a repository is expected to keep a
// lab. That is the lab's name, except for labs that are nested in another, such as "kvraft1/rsm".
func ExpectedLabDir(lab string) string {
	if dir := alternativeDirs[lab]; strings.Contains(dir, "/") {
		return dir
	}
	return lab
}
