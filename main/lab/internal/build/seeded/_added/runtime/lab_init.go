package runtime

import (
	"internal/abi"
	"internal/stringslite"
	"unsafe"
)

// Each test run executes in its own synctest bubble. A channel, timer, context or goroutine
// belongs to the bubble in which it was created, but packages are initialized outside of any
// bubble. So if a package under test creates such an object during initialization, this file
// initializes all packages under test again in each run. The goroutines and timers from the first
// initialization are retired, which means that they never run again.

// labInit is the state of package initialization, during which the clock and random numbers are
// the same in every process.
var labInit struct {
	g     guintptr // the initializing goroutine, or 0 outside of initialization
	looks int64    // the number of times that initializers have read the clock

	now     *labPackage   // the package being initialized, if it can be reinitialized
	again   []*labPackage // the packages to reinitialize, in initialization order
	timers  []*timer      // the timers that those packages created
	once    bool          // whether any package under test can't be reinitialized
	bound   bool          // whether an initializer created an object tied to a bubble
	started bool          // whether an initializer started a goroutine
	retired bool          // whether the original goroutines and timers are retired
	running bool          // whether a run is currently reinitializing the packages
}

// A labPackage is a package under test that can be initialized again.
type labPackage struct {
	path      string
	functions []func()  // the package's initialization functions
	before    []labCopy // the variables and their static data before initialization
	after     []labCopy // the variables after all packages were first initialized
}

// A labCopy is a snapshot of a variable. The field at points to the variable, and value points to
// the saved contents.
type labCopy struct {
	typ       *abi.Type
	at, value unsafe.Pointer
}

func labCopyOf(typ *abi.Type, at unsafe.Pointer) labCopy {
	c := labCopy{typ, at, newobject(typ)}
	typedmemmove(typ, c.value, at)
	return c
}

func (c labCopy) differs() bool { return !memequal(c.at, c.value, c.typ.Size_) }

// labRestore writes each snapshot back to its variable.
func labRestore(copies []labCopy) {
	for _, c := range copies {
		if c.differs() { // unchanged memory may be read-only
			typedmemmove(c.typ, c.at, c.value)
		}
	}
}

// save appends to p.before snapshots of the static (non-heap) data that is reachable from the
// value at the given address. It follows at most depth pointers, because they may form a cycle.
func (p *labPackage) save(typ *abi.Type, at unsafe.Pointer, depth int) {
	follow := func(elem *abi.Type, to unsafe.Pointer) {
		if to != nil && depth > 0 && spanOfHeap(uintptr(to)) == nil {
			p.before = append(p.before, labCopyOf(elem, to))
			p.save(elem, to, depth-1)
		}
	}
	switch typ.Kind() {
	case abi.Pointer:
		follow(typ.Elem(), *(*unsafe.Pointer)(at))
	case abi.Slice:
		const most = 1 << 14 // a longer slice is assumed to be an embedded file
		for s, i := (*slice)(at), 0; i < min(s.len, most); i++ {
			follow(typ.Elem(), add(s.array, uintptr(i)*typ.Elem().Size_))
		}
	case abi.Array:
		for i := 0; typ.Pointers() && i < typ.Len(); i++ {
			p.save(typ.Elem(), add(at, uintptr(i)*typ.Elem().Size_), depth)
		}
	case abi.Interface:
		held := (*eface)(at)._type
		if held != nil && typ.NumMethod() > 0 {
			held = (*iface)(at).tab.Type
		}
		if held != nil && held.Kind() == abi.Pointer {
			follow(held.Elem(), (*eface)(at).data)
		}
	case abi.Struct:
		for _, f := range typ.StructType().Fields {
			p.save(f.Typ, add(at, f.Offset), depth)
		}
	}
}

// labInitialize replaces doInit. It initializes the packages, and records what is needed to
// initialize them again.
//
// Initialization is deterministic only if the process has a -lab.* flag. A process without such a
// flag may be one of several worker processes, whose random IDs must differ.
func labInitialize(tasks []*initTask) {
	for _, arg := range argslice {
		if stringslite.HasPrefix(arg, "-lab.") {
			labInit.g.set(getg())
		}
		if stringslite.HasPrefix(arg, "-lab.break") {
			labDebugged = true
		}
	}
	for _, task := range tasks {
		var functions []func()
		for i := range uintptr(task.nfns) {
			// The addresses of the functions follow the task, and a func points to such an address.
			at := add(unsafe.Pointer(task), unsafe.Sizeof(*task)+i*unsafe.Sizeof(i))
			f, pc := *(*func())(unsafe.Pointer(&at)), *(*uintptr)(at)
			file, _ := funcline(findfunc(pc), pc)
			if stringslite.HasSuffix(file, "/lab_seeded_variables.go") {
				f() // register the variables early, before they are initialized
			} else {
				functions = append(functions, f)
			}
		}
		doInit1(task)
		if p := labInit.now; p != nil {
			p.functions, labInit.again = functions, append(labInit.again, p)
		}
		labInit.now = nil
	}
	labInit.g = 0
	if !labInit.bound || labInit.once { // packages may share state, so repeat all or none
		labInit.again, labInit.timers = nil, nil
	}
	for _, p := range labInit.again {
		for _, v := range labVariables[p.path] {
			p.after = append(p.after, labCopyOf(efaceOf(&v)._type.Elem(), efaceOf(&v).data))
		}
	}
}

// LabRepeatable records whether the package with the given import path can be initialized again.
// If it can, LabRepeatable takes a snapshot of the variables that the package passed to
// LabRegister.
func LabRepeatable(path string, can bool) {
	labInit.once = labInit.once || !can
	if labInit.once || labInit.now != nil || !LabInitializing() {
		return
	}
	labInit.now = &labPackage{path: path}
	for _, v := range labVariables[path] {
		labInit.now.save(efaceOf(&v)._type, unsafe.Pointer(&efaceOf(&v).data), 4)
	}
}

// LabBind records that the caller is creating an object that belongs to a bubble. It reports
// whether the call is part of an initialization that will be repeated.
func LabBind() bool {
	if labInit.now == nil || !LabInitializing() {
		return false
	}
	labInit.bound = true
	return true
}

// labBindAt is like LabBind, but ignores a call site pc in the runtime, because the garbage
// collector may start at any time.
func labBindAt(pc uintptr) bool {
	return labInit.now != nil && funcpkgpath(findfunc(pc)) != "runtime" && LabBind()
}

// labOfInit reports whether the goroutine started by the go statement at pc must be retired later.
// Goroutines of the runtime and of os/signal are exempt, because the whole process needs them.
func labOfInit(pc uintptr) bool {
	if !getg().lab.ofInit && !labBindAt(pc) {
		return false
	}
	path := funcpkgpath(findfunc(pc))
	retire := path != "runtime" && path != "os/signal"
	labInit.started = labInit.started || retire
	return retire
}

// labBindTimer records t for retirement, if an initializer or one of its goroutines created t.
func labBindTimer(t *timer) {
	if getg().lab.ofInit || LabBind() {
		labInit.timers = append(labInit.timers, t)
	}
}

// labPrecedesRuns tells the race detector that all runs begin after what gp has done so far.
func labPrecedesRuns(gp *g) {
	if raceenabled && gp.lab.ofInit {
		racereleasemergeg(gp, unsafe.Pointer(&labInit))
	}
}

// LabRetire retires the goroutines and timers of the first initialization. It waits up to about a
// second for those goroutines to block. It returns the import paths of the packages that each run
// initializes again.
func (*Frames) LabRetire() (paths []string) {
	for _, p := range labInit.again {
		paths = append(paths, p.path)
	}
	labInit.retired = paths != nil
	for tries, busy := 0, paths != nil; busy && tries < 1000; tries++ {
		timeSleep(1e6)
		busy = false
		forEachG(func(gp *g) {
			status := readgstatus(gp) &^ _Gscan
			busy = busy || gp.lab.ofInit && status != _Gdead && status != _Gwaiting
		})
	}
	for _, t := range labInit.timers {
		t.stop()
	}
	if raceenabled {
		raceacquire(unsafe.Pointer(&labInit))
	}
	return paths
}

// LabInitializeAgain initializes the packages returned by LabRetire again, in the caller's run. A
// variable of a basic or function type that a test has changed since the first initialization
// keeps its value.
func (*Frames) LabInitializeAgain() {
	var set []labCopy
	for _, p := range labInit.again {
		for _, c := range p.after {
			// If an initializer started a goroutine, keep no values, because that goroutine rather
			// than the test may have changed them.
			kind := c.typ.Kind()
			if !labInit.started && c.differs() &&
				(kind <= abi.Complex128 || kind == abi.String || kind == abi.Func) {
				set = append(set, labCopyOf(c.typ, c.at))
			}
		}
	}
	labInit.running = true
	defer func() { labInit.running = false }()
	for i := range labInit.again { // in reverse, so that the earliest snapshot wins
		labRestore(labInit.again[len(labInit.again)-1-i].before)
	}
	for _, p := range labInit.again {
		for _, f := range p.functions {
			f()
		}
	}
	labRestore(set)
}

// LabInInit reports whether packages are being initialized, for the first time or again.
func LabInInit() bool { return LabInitializing() || labInit.running }

// LabInitializing reports whether the calling goroutine is performing the first, deterministic
// initialization of packages.
//
//go:nosplit
func LabInitializing() bool { return labInit.g.ptr() == getg() }

// labInitNow implements time.Now during initialization. The clock starts shortly before the
// initial time of a bubble, and advances with each call, so that seeds derived from it differ and
// loops that poll it terminate.
func labInitNow() (sec int64, nsec int32, mono int64) {
	const year2000, microsecond = 946684800e9, 1000
	labInit.looks++
	now := year2000 + (labInit.looks-1000)*microsecond
	return now / 1e9, int32(now % 1e9), 0
}
