package runtime

import (
	"internal/abi"
	"internal/stringslite"
	"unsafe"
)

// A channel, a timer, a context or a goroutine belongs to the bubble in which it was made, and
// packages are initialized outside of all bubbles. So if a package under test makes one of these,
// all of them are initialized again in each run.

// labInit is the state of package initialization, during which the clock and random numbers are
// the same in every process.
var labInit struct {
	g     guintptr // nil before and after
	looks int64    // at the clock

	now     *labPackage   // that is being initialized, if it can be again
	again   []*labPackage // in their order
	timers  []*timer      // that those have made
	once    bool          // a package under test can't be initialized again
	bound   bool          // one has made something that belongs to a bubble
	started bool          // one has started a goroutine
	retired bool          // their first goroutines and timers run no more
	running bool          // a run is initializing them
}

// A labPackage is a package under test that can be initialized again.
type labPackage struct {
	path      string
	functions []func()
	before    []labCopy // of its variables, and of what the compiler lets them point to
	after     []labCopy // of its variables, once all packages are initialized
}

// A labCopy is the value that some memory has had.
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

func labRestore(copies []labCopy) {
	for _, c := range copies {
		if c.differs() { // what has not changed may be read-only
			typedmemmove(c.typ, c.at, c.value)
		}
	}
}

// save copies what the pointers in a value lead to, up to a depth: they may form a cycle.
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
		const most = 1 << 14 // a longer one is an embedded file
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

// labInitialize initializes packages. A process without flags of the kit runs no seeds. It may be
// one of several workers, whose random ids must differ.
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
				f() // ahead of its turn, while the variables are untouched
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
	if !labInit.bound || labInit.once { // all or none: they may rely on each other
		labInit.again, labInit.timers = nil, nil
	}
	for _, p := range labInit.again {
		for _, v := range labVariables[p.path] {
			p.after = append(p.after, labCopyOf(efaceOf(&v)._type.Elem(), efaceOf(&v).data))
		}
	}
}

// LabRepeatable says whether a package which has called LabRegister can be initialized again.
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

// LabBind notes that the caller makes something that belongs to a bubble. It reports whether that
// is part of an initialization that will be repeated.
func LabBind() bool {
	if labInit.now == nil || !LabInitializing() {
		return false
	}
	labInit.bound = true
	return true
}

// labBindAt is LabBind unless pc is in the runtime, whose collector may start at any time.
func labBindAt(pc uintptr) bool {
	return labInit.now != nil && funcpkgpath(findfunc(pc)) != "runtime" && LabBind()
}

// labOfInit reports whether the goroutine that the caller starts at pc is one to retire. Those of
// the runtime and of os/signal serve the whole process.
func labOfInit(pc uintptr) bool {
	if !getg().lab.ofInit && !labBindAt(pc) {
		return false
	}
	path := funcpkgpath(findfunc(pc))
	retire := path != "runtime" && path != "os/signal"
	labInit.started = labInit.started || retire
	return retire
}

// labBindTimer is LabBind for a timer.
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

// LabRetire returns the packages that each run initializes again. The goroutines of their first
// initialization never wake again, and its timers stop.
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

// LabInitializeAgain initializes the packages of LabRetire in the caller's run. A setting that a
// test has changed since the first initialization keeps its value.
func (*Frames) LabInitializeAgain() {
	var set []labCopy
	for _, p := range labInit.again {
		for _, c := range p.after {
			// Only plain settings, and none that a retired goroutine may have changed.
			kind := c.typ.Kind()
			if !labInit.started && c.differs() &&
				(kind <= abi.Complex128 || kind == abi.String || kind == abi.Func) {
				set = append(set, labCopyOf(c.typ, c.at))
			}
		}
	}
	labInit.running = true
	defer func() { labInit.running = false }()
	for i := range labInit.again { // the earliest copy of shared memory counts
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

// LabInitializing reports whether the caller initializes a package.
//
//go:nosplit
func LabInitializing() bool { return labInit.g.ptr() == getg() }

// labInitNow returns a time shortly before the one at which bubbles begin. It advances with each
// call, so that seeds taken from it differ and a loop that waits for it ends.
func labInitNow() (sec int64, nsec int32, mono int64) {
	const year2000, microsecond = 946684800e9, 1000
	labInit.looks++
	now := year2000 + (labInit.looks-1000)*microsecond
	return now / 1e9, int32(now % 1e9), 0
}
