package seeded

// This file lists the edits that make the standard library deterministic. Each [hook] names a
// file, a declaration in that file, and the code to insert. In a replacement, "$0" stands for the
// replaced text. Identifiers that begin with "lab" or "Lab" are defined in the directory _added.
//
// A run is the execution of one test with one seed, inside a synctest bubble. Outside of a run,
// LabRun returns 0.

// Paths that several hooks share, relative to GOROOT/src.
const (
	procFile = "runtime/proc.go"
	randFile = "runtime/rand.go"
	semaFile = "runtime/sema.go"
	timeFile = "runtime/time.go"
	onceFile = "sync/oncefunc.go"
	poolFile = "sync/pool.go"
	mapsDir  = "internal/runtime/maps/"
)

// Code fragments that several hooks share.
const (
	randLinkname  = " runtime.rand\n" // the end of a go:linkname directive
	importRuntime = `import labruntime "runtime"`
	mutexWait     = "labMutexWait(addr, $0)"
)

// releases lists the Go releases for which the hooks have been reviewed and tested.
var releases = []string{"go1.27", "go1.28"}

var hooks = []hook{
	// Add state to each goroutine and each bubble.
	appendTo("runtime/runtime2.go", "g", "lab labG"),
	appendTo("runtime/synctest.go", "synctestBubble", "lab labRun"),

	// Fix GOMAXPROCS at 1, even if the program changes it, as the course's tests do.
	replaceIn(procFile, "schedinit", "if procresize(",
		"procs, sched.customGOMAXPROCS = 1, true; $0"),
	prependTo("runtime/debug.go", "GOMAXPROCS", "n = 0"),
	prependTo("runtime/debug.go", "SetDefaultGOMAXPROCS", "return"),

	// Start goroutines with 8 KB stacks. Most goroutines serve one RPC, and would outgrow the
	// default of 2 KB twice while encoding it, which costs a tenth of the execution time.
	prependTo("runtime/stack.go", "gcComputeStartingStackSize",
		"startingStackSize = max(fixedStack, 8<<10); return"),

	// Schedule the goroutines of a run one at a time, in an order derived from the seed.
	replaceIn(procFile, "newproc", "runqput(", "labStart(gp, "),
	replaceIn(procFile, "ready", "runqput(", "labWake("),
	replaceIn(procFile, "park_m", "if bubble != nil {\n\t\tbubble.decActive", "labPark(gp); $0"),
	prependTo(procFile, "goexit0", "labEndTurn(gp)"),
	prependTo(procFile, "Gosched", "getg().lab.yields = true"),
	replaceIn(procFile, "goschedImpl", "dropg()", "$0; if labYield(gp, preempted) { schedule() }"),
	replaceIn(procFile, "retake", "preemptone(pp)", "labSliceOver.Store(true); $0"),
	prependTo("runtime/mgc.go", "GC", "getg().lab.collects = true"),
	appendTo("runtime/mgc.go", "GC", "getg().lab.collects = false"),
	prependTo("runtime/coro.go", "coroswitch_m", "labFrom := gp"),
	replaceIn("runtime/coro.go", "coroswitch_m", "gogo(", "labSwitch(labFrom, gnext); $0"),

	// A mutex enters starvation mode after a wait of 1 ms. Measure the wait in virtual time.
	prependTo(semaFile, "internal_sync_nanotime", "if LabRun() != 0 { return getg().bubble.now }"),

	// Let virtual time advance while a goroutine waits for a mutex in a third-party library.
	replaceIn(semaFile, "internal_sync_runtime_SemacquireMutex", "waitReasonSyncMutexLock",
		mutexWait),
	replaceIn(semaFile, "sync_runtime_SemacquireRWMutex", "waitReasonSyncRWMutexLock", mutexWait),
	replaceIn(semaFile, "sync_runtime_SemacquireRWMutexR", "waitReasonSyncRWMutexRLock",
		mutexWait),

	// Derive the choice among select cases and the order of simultaneous timers from the seed.
	replaceIn("runtime/select.go", "selectgo", "cheaprandn(", "labSelect("),
	replaceIn(timeFile, "newTimer", "t.isFake = true", "$0; labNewTimer(&t.timer)"),
	replaceIn(timeFile, "timer.maybeAdd", "t.rand = cheaprand()", "if LabRun() == 0 { $0 }"),
	prependTo(timeFile, "timerWhen.less",
		"if tw.when == other.when { return tw.labRank() < other.labRank() }"),

	// Give maps a fixed hash function that does not depend on the CPU.
	prependTo(mapsDir+"runtime_alg.go", "AlgInit", "LabFixHash(&hashkey); return"),

	// Make the iteration order of maps reproducible, even if their keys are pointers.
	prependTo(randFile, "rand", "if LabSeeded() { return labSalt() }"),
	prependTo(randFile, "maps_rand", "return labSalt()"),
	replaceIn("runtime/map.go", "mapIterStart", "it.Next()",
		"if it.Map() != nil { it.LabBeginAt(labRange(t)) }; $0"),
	appendTo(mapsDir+"table.go", "Iter.Init", "it.labOrder()"),
	prependTo(mapsDir+"table.go", "Iter.Next",
		"if it.dirIdx == labOrdered { it.labNext(); return }"),
	prependTo(mapsDir+"runtime.go", "runtime_mapassign", "labAssign(typ, key)"),
	prependTo(mapsDir+"runtime_fast32.go", "runtime_mapassign_fast32ptr",
		"labAssign(typ, unsafe.Pointer(&key))"),
	prependTo(mapsDir+"runtime_fast64.go", "runtime_mapassign_fast64ptr",
		"labAssign(typ, unsafe.Pointer(&key))"),

	// Give each run its own storage in every sync.Pool.
	appendTo(poolFile, "Pool", "lab *labPool"),
	prependTo(poolFile, "Pool.pin", "if p != nil && runtime.LabRun() != 0 { return p.labPin() }"),
	prependTo(poolFile, "Pool.getSlow", "if runtime.LabRun() != 0 { return nil }"),

	// Derive random numbers from the seed, except for the names of temporary files.
	replaceIn("math/rand/rand.go", wholeFile, randLinkname, " runtime.LabNumber\n"),
	replaceIn("math/rand/v2/rand.go", wholeFile, randLinkname, " runtime.LabNumber\n"),
	replaceIn("os/tempfile.go", wholeFile, randLinkname, " runtime.labUnseeded\n"),
	prependTo("crypto/internal/sysrand/rand.go", "Read", "if labRead(b) { return }"),
	replaceIn("hash/maphash/maphash.go", wholeFile, "package maphash", "$0; "+importRuntime),
	prependTo("hash/maphash/maphash.go", "MakeSeed", "return Seed{labruntime.LabNumber() | 1}"),
	prependTo(randFile, "legacy_fastrand", "return uint32(LabNumber())"),
	prependTo(randFile, "legacy_fastrandn", "return uint32(LabNumber() >> 32 * uint64(n) >> 32)"),
	prependTo(randFile, "legacy_fastrand64", "return LabNumber()"),

	// Make os.Exit in a simulated process end only that process, not the test binary.
	prependTo("os/proc.go", "Exit", "labExit(code)"),

	// Packages are initialized outside of any bubble. Detect whether the code under test creates
	// goroutines, channels or timers at that time, so that each run can initialize it again.
	replaceIn(procFile, "main", "doInit(m.", "labInitialize(m."),
	prependTo(timeFile, "time_runtimeNow", "if LabInitializing() { return labInitNow() }"),
	replaceIn(procFile, "newproc", "systemstack(", "labIsOfInit := labOfInit(pc); $0"),
	replaceIn(procFile, "newproc", "pp := ", "newg.lab.ofInit = labIsOfInit; $0"),
	prependTo(procFile, "goexit1", "labPrecedesRuns(getg()); getg().lab.ofInit = false"),
	prependTo("runtime/chan.go", "makechan", "labBindAt(sys.GetCallerPC())"),
	replaceIn(timeFile, "newTimer", "return t", "labBindTimer(&t.timer); $0"),

	// Don't panic when a repeated initialization defines a flag for the second time.
	replaceIn("flag/flag.go", wholeFile, "\npackage flag\n",
		"\npackage flag; "+importRuntime+"\n"),
	prependTo("flag/flag.go", "FlagSet.Var",
		"if labruntime.LabRun() != 0 && f.formal[name] != nil { return }"),

	// Let a package-level WaitGroup move from the bubble of one run to the bubble of the next.
	replaceIn("runtime/synctest.go", "getOrSetBubbleSpecial", "if s.bubbleid == bubbleid {",
		"if add && LabRun() != 0 { s.bubbleid = bubbleid }; $0"),

	// A context creates its channel on first use, and sync.OnceValue and its relatives keep their
	// first result. Creating these during initialization also forces each run to initialize again.
	replaceIn("context/context.go", wholeFile, "package context\n",
		"package context; "+importRuntime+"\n"),
	prependTo("context/context.go", "cancelCtx.propagateCancel", "labruntime.LabBind()"),
	replaceIn(onceFile, wholeFile, "package sync", "$0; "+importRuntime),
	prependTo(onceFile, "OnceFunc", "labruntime.LabBind()"),
	prependTo(onceFile, "OnceValue", "labruntime.LabBind()"),
	prependTo(onceFile, "OnceValues", "labruntime.LabBind()"),

	// Keep a package-level random generator from carrying its state from one run to the next.
	prependTo("math/rand/rand.go", "New", "src = labWrap(src)"),
	prependTo("math/rand/v2/rand.go", "New", "src = labWrap(src)"),
}
