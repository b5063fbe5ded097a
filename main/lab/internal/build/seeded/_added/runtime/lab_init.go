package runtime

import (
	"internal/abi"
	"internal/stringslite"
	"unsafe"
)

// A channel, a timer, a context or a goroutine belongs to the bubble in which it was made, and
// packages are initialized outside of all bubbles. So a package under test that makes one of these
// is initialized again in each run, and so are the packages under test that follow it.

// labInit is the state of package initialization, during which the clock and random numbers are
// the same in every process.
var labInit struct {
	g     guintptr // nil before and after
	looks int64    // at the clock

	now     *labPackage   // that is being initialized, if it can be again
	again   []*labPackage // in their order
	timers  []*timer      // that those have made
	retired bool          // their first goroutines and timers run no more
}

// A labPackage is a package under test that can be initialized again.
type labPackage struct {
	path      string
	functions []func()
	variables []any            // pointers
	before    []unsafe.Pointer // to their values before the initialization
	bound     bool             // it has made something that belongs to a bubble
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
			switch file, _ := funcline(findfunc(pc), pc); {
			case stringslite.HasSuffix(file, "/lab_seeded_variables.go"):
				f() // ahead of its turn, while the variables are untouched
			case !stringslite.HasSuffix(file, "_test.go") ||
				stringslite.HasSuffix(funcname(findfunc(pc)), ".init"): // that of all variables
				functions = append(functions, f)
			}
		}
		doInit1(task)
		if p := labInit.now; p != nil && (p.bound || labInit.again != nil) {
			p.functions, labInit.again = functions, append(labInit.again, p)
		}
		labInit.now = nil
	}
	labInit.g = 0
}

// LabRepeatable says that a package which has called LabRegister can be initialized again.
func LabRepeatable(path string) {
	if labInit.now != nil || !LabInitializing() {
		return
	}
	p := &labPackage{path: path, variables: labVariables[path]}
	for _, v := range p.variables {
		typ, at := labPointee(v)
		p.before = append(p.before, newobject(typ))
		typedmemmove(typ, p.before[len(p.before)-1], at)
	}
	labInit.now = p
}

func labPointee(pointer any) (*abi.Type, unsafe.Pointer) {
	e := efaceOf(&pointer)
	return e._type.Elem(), e.data
}

// LabBind notes that the caller makes something that belongs to a bubble. It reports whether that
// is part of an initialization that will be repeated.
func LabBind() bool {
	if labInit.now == nil || !LabInitializing() {
		return false
	}
	labInit.now.bound = true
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
	return path != "runtime" && path != "os/signal"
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
	labInit.retired = true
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

// LabInitializeAgain initializes the packages of LabRetire in the caller's run.
func (*Frames) LabInitializeAgain() {
	for _, p := range labInit.again {
		for i, v := range p.variables {
			typ, at := labPointee(v)
			typedmemmove(typ, at, p.before[i])
		}
		for _, f := range p.functions {
			f()
		}
	}
}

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
