package seeded

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
)

// A hook makes the standard library call the code in _added. It adds no line, so tracebacks stay
// true.
type hook struct {
	file string // below GOROOT/src
	in   string // a function, Type.method or struct; "" means the whole file
	at   string // text that occurs there exactly once, or first or last
	text string // replaces it; $0 stands for it
}

// Places for a statement or a field.
const first, last = "{", "}"

const (
	proc     = "runtime/proc.go"
	random   = "runtime/rand.go"
	timers   = "runtime/time.go"
	mapsDir  = "internal/runtime/maps/"
	pool     = "sync/pool.go"
	once     = "sync/oncefunc.go"
	sema     = "runtime/sema.go"
	linkname = " runtime.rand\n"

	importRuntime = `import labruntime "runtime"`
	mutexWait     = "labMutexWait(addr, $0)"
)

// hooksOf has the versions of Go that the hooks are tested with, and the hooks that differ: those
// that choose the hash function without CPU instructions.
var hooksOf = map[string][]hook{
	"go1.26": {
		{"runtime/alg.go", "", "package runtime", `$0; import "internal/runtime/maps"`},
		{"runtime/alg.go", "alginit", first, "maps.LabFixHash(&hashkey); return"},
	},
	"go1.27": {{mapsDir + "runtime_alg.go", "AlgInit", first, "LabFixHash(&hashkey); return"}},
}

var hooks = []hook{
	{"runtime/runtime2.go", "g", last, "lab labG"},
	{"runtime/synctest.go", "synctestBubble", last, "lab labRun"},

	// One P, whatever the program asks for: the course's tests ask for four.
	{proc, "schedinit", "if procresize(", "procs, sched.customGOMAXPROCS = 1, true; $0"},
	{"runtime/debug.go", "GOMAXPROCS", first, "n = 0"},
	{"runtime/debug.go", "SetDefaultGOMAXPROCS", first, "return"},

	// Most goroutines serve one RPC, and outgrow the usual stack of 2 KB twice while they encode
	// it. Copying their stacks took a tenth of a run.
	{"runtime/stack.go", "gcComputeStartingStackSize", first,
		"startingStackSize = max(fixedStack, 8<<10); return"},

	// Turns.
	{proc, "newproc", "runqput(", "labStart(gp, "},
	{proc, "ready", "runqput(", "labWake("},
	{proc, "park_m", "if bubble != nil {\n\t\tbubble.decActive", "labPark(gp); $0"},
	{proc, "goexit0", first, "labEndTurn(gp)"},
	{proc, "Gosched", first, "getg().lab.yields = true"},
	{proc, "goschedImpl", "dropg()", "$0; if labYield(gp, preempted) { schedule() }"},
	{proc, "retake", "preemptone(pp)", "labSliceOver.Store(true); $0"},
	{"runtime/mgc.go", "GC", first, "getg().lab.collects = true"},
	{"runtime/mgc.go", "GC", last, "getg().lab.collects = false"},
	{"runtime/coro.go", "coroswitch_m", first, "labFrom := gp"},
	{"runtime/coro.go", "coroswitch_m", "gogo(", "labSwitch(labFrom, gnext); $0"},
	// A mutex changes its policy when somebody has waited for a millisecond.
	{sema, "internal_sync_nanotime", first, "if LabRun() != 0 { return getg().bubble.now }"},

	// The locks of libraries.
	{sema, "internal_sync_runtime_SemacquireMutex", "waitReasonSyncMutexLock", mutexWait},
	{sema, "sync_runtime_SemacquireRWMutex", "waitReasonSyncRWMutexLock", mutexWait},
	{sema, "sync_runtime_SemacquireRWMutexR", "waitReasonSyncRWMutexRLock", mutexWait},

	// Select and timers.
	{"runtime/select.go", "selectgo", "cheaprandn(", "labSelect("},
	{timers, "newTimer", "t.isFake = true", "$0; labNewTimer(&t.timer)"},
	{timers, "timer.maybeAdd", "t.rand = cheaprand()", "if LabRun() == 0 { $0 }"},
	{timers, "timerWhen.less", first,
		"if tw.when == other.when { return tw.labRank() < other.labRank() }"},

	// Maps and pools.
	{random, "rand", first, "if LabSeeded() { return labSalt() }"},
	{random, "maps_rand", first, "return labSalt()"},
	{"runtime/map.go", "mapIterStart", "it.Next()",
		"if it.Map() != nil { it.LabBeginAt(labRange(t)) }; $0"},
	{mapsDir + "table.go", "Iter.Init", last, "it.labOrder()"},
	{mapsDir + "table.go", "Iter.Next", first,
		"if it.dirIdx == labOrdered { it.labNext(); return }"},
	{mapsDir + "runtime.go", "runtime_mapassign", first, "labAssign(typ, key)"},
	{mapsDir + "runtime_fast32.go", "runtime_mapassign_fast32ptr", first,
		"labAssign(typ, unsafe.Pointer(&key))"},
	{mapsDir + "runtime_fast64.go", "runtime_mapassign_fast64ptr", first,
		"labAssign(typ, unsafe.Pointer(&key))"},
	{pool, "Pool", last, "lab *labPool"},
	{pool, "Pool.pin", first, "if p != nil && runtime.LabRun() != 0 { return p.labPin() }"},
	{pool, "Pool.getSlow", first, "if runtime.LabRun() != 0 { return nil }"},

	// Random numbers.
	{"math/rand/rand.go", "", linkname, " runtime.LabNumber\n"},
	{"math/rand/v2/rand.go", "", linkname, " runtime.LabNumber\n"},
	{"os/tempfile.go", "", linkname, " runtime.labUnseeded\n"},
	{"crypto/internal/sysrand/rand.go", "Read", first, "if labRead(b) { return }"},
	{"hash/maphash/maphash.go", "", "package maphash", "$0; " + importRuntime},
	{"hash/maphash/maphash.go", "MakeSeed", first, "return Seed{labruntime.LabNumber() | 1}"},
	{random, "legacy_fastrand", first, "return uint32(LabNumber())"},
	{random, "legacy_fastrandn", first, "return uint32(LabNumber() >> 32 * uint64(n) >> 32)"},
	{random, "legacy_fastrand64", first, "return LabNumber()"},

	// A simulated process that exits ends only itself.
	{"os/proc.go", "Exit", first, "labExit(code)"},

	// Package initialization.
	{proc, "main", "doInit(m.", "labInitialize(m."},
	{timers, "time_runtimeNow", first, "if LabInitializing() { return labInitNow() }"},
	{proc, "newproc", "systemstack(", "labIsOfInit := labOfInit(pc); $0"},
	{proc, "newproc", "pp := ", "newg.lab.ofInit = labIsOfInit; $0"},
	{proc, "goexit1", first, "labPrecedesRuns(getg()); getg().lab.ofInit = false"},
	{"runtime/chan.go", "makechan", first, "labBindAt(sys.GetCallerPC())"},
	{timers, "newTimer", "return t", "labBindTimer(&t.timer); $0"},
	{"flag/flag.go", "", "\npackage flag\n", "\npackage flag; " + importRuntime + "\n"},
	{"flag/flag.go", "FlagSet.Var", first,
		"if labruntime.LabRun() != 0 && f.formal[name] != nil { return }"},
	// A package-level WaitGroup passes from one run to the next.
	{"runtime/synctest.go", "getOrSetBubbleSpecial", "if s.bubbleid == bubbleid {",
		"if add && LabRun() != 0 { s.bubbleid = bubbleid }; $0"},
	// These make their channels, or keep their results, only when a run first asks for them.
	{"context/context.go", "", "package context\n", "package context; " + importRuntime + "\n"},
	{"context/context.go", "cancelCtx.propagateCancel", first, "labruntime.LabBind()"},
	{once, "", "package sync", "$0; " + importRuntime},
	{once, "OnceFunc", first, "labruntime.LabBind()"},
	{once, "OnceValue", first, "labruntime.LabBind()"},
	{once, "OnceValues", first, "labruntime.LabBind()"},
	{"math/rand/rand.go", "New", first, "src = labWrap(src)"},
	{"math/rand/v2/rand.go", "New", first, "src = labWrap(src)"},
}

// An edit replaces the bytes from begin to end.
type edit struct {
	begin, end int
	text       string
}

// locate returns the edit that puts a hook into a file with the given blocks.
func (h hook) locate(source string, blocks map[string]block) (edit, error) {
	b, ok := blocks[h.in]
	switch {
	case !ok:
		return edit{}, fmt.Errorf("%s has no %s", h.file, h.in)
	case h.at == first:
		return edit{b.begin, b.begin, h.text + ";"}, nil
	case h.at == last:
		return edit{b.end, b.end, h.text}, nil
	}
	inside := source[b.begin:b.end]
	if n := strings.Count(inside, h.at); n != 1 {
		return edit{}, fmt.Errorf("%s has %q %d times, not once", h.file, h.at, n)
	}
	at := b.begin + strings.Index(inside, h.at)
	return edit{at, at + len(h.at), strings.ReplaceAll(h.text, "$0", h.at)}, nil
}

// A block is the bytes between two braces.
type block struct{ begin, end int }

// blocksOf returns the bodies of a file's functions and structs, by the names that hooks use.
func blocksOf(source []byte) map[string]block {
	file := parse(source)
	blocks := map[string]block{"": {0, len(source)}}
	add := func(name string, opening, closing token.Pos) {
		blocks[name] = block{int(opening-file.FileStart) + 1, int(closing - file.FileStart)}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.TypeSpec:
			if s, ok := n.Type.(*ast.StructType); ok {
				add(n.Name.Name, s.Fields.Opening, s.Fields.Closing)
			}
		case *ast.FuncDecl:
			name := n.Name.Name
			if n.Recv != nil {
				name = strings.TrimPrefix(types.ExprString(n.Recv.List[0].Type), "*") + "." + name
			}
			if n.Body != nil {
				add(name, n.Body.Lbrace, n.Body.Rbrace)
			}
			return false
		}
		return true
	})
	return blocks
}

// parse returns as much of a file as it understands. Errors are for the compiler to judge, which
// may be newer than this parser.
func parse(source []byte) *ast.File {
	file, _ := parser.ParseFile(token.NewFileSet(), "", source,
		parser.SkipObjectResolution|parser.AllErrors)
	return file
}
