package bubble

import (
	"cmp"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
)

// A Budget bounds what a whole run may use, whether or not its virtual time moves. A zero field
// means no bound.
type Budget struct {
	CPU    time.Duration
	Memory int64 // bytes of live heap and stacks, beyond those that the process had before
}

// An account is what a bubble has used. Go measures only the whole process, so the bubbles that
// run at one time are charged equal shares.
type account struct {
	cpu    time.Duration
	memory int64 // of the process, when the bubble began
}

// charge adds a period in which the process has had some processor time. If the bubble has then
// exceeded its budget, charge returns the explanation, and otherwise nothing.
func (a *account) charge(b *Bubble, had, passed time.Duration,
	now reading) (none contract.Message) {
	worlds := int64(max(1, len(stepsOfAll())))
	a.cpu += min(passed, had/time.Duration(worlds))
	virtual := time.Duration(b.virtual.Load()).Round(time.Millisecond)
	if b.Budget.CPU > 0 && a.cpu > b.Budget.CPU {
		loop := b.busiest(manyLooks) // which needs the bubble running
		b.stopTime()
		return contract.Say("the run was cut off: it had used more than %v of processor time, "+
			"for %v of virtual time.\n%s", b.Budget.CPU, virtual, loop)
	}
	most := b.Budget.Memory * worlds
	if most == 0 || now.memory-a.memory <= most {
		return none
	}
	resume := b.stopTime()
	runtime.GC() // garbage does not count
	now = read()
	if now.memory-a.memory <= most {
		resume()
		return none
	}
	return contract.Say("the run was cut off: memory had grown by more than %d MB, "+
		"in %v of virtual time.\n%s%s", most>>20, virtual, b.largest(now), b.busiest(fewLooks))
}

// stopTime holds the bubble at its next step, until resume is called.
func (b *Bubble) stopTime() (resume func()) {
	pause := make(chan struct{})
	b.pause.Store(&pause)
	return func() {
		b.pause.Store(nil)
		close(pause)
	}
}

// How often a run that is over its budget is sampled. One that fills the memory goes on meanwhile.
const manyLooks, fewLooks = 40, 3

// busiest samples the goroutines, and names the loop in which most of them were at work. Those
// that began in the same function count as one. It is empty if none was in the code under test.
func (b *Bubble) busiest(looks int) (none contract.Message) {
	const pause, mostTime = 5 * time.Millisecond, 2 * time.Second
	byStart := map[string]*suspect{}
	samples := 0
	spare := 4 * looks // for those that find nobody, as most do with the race detector's scheduler
	for began := cpuTime(); looks > 0 && cpuTime()-began < mostTime; {
		var p profile
		p.lookAt(b)
		if len(p.suspects) == 0 && spare > 0 {
			spare--
		} else {
			looks--
		}
		for _, one := range p.suspects {
			start := one.samples[0][0].function
			s := cmp.Or(byStart[start], &suspect{last: one.last})
			s.samples, byStart[start] = append(s.samples, one.samples[0]), s
			samples++
		}
		yieldFor(pause)
	}
	if samples == 0 {
		return none
	}
	s := byStart[mostCommon(byStart, func(s *suspect) int64 { return int64(len(s.samples)) })]
	count := len(s.samples)
	s.samples = s.samples[max(0, count-keptSamples):]
	loop := s.loop()
	return contract.Say(
		"Running or ready to run most often was %s, in %d of %d samples.\n\n%s\n",
		loop.place(), count, samples, s.last.text)
}

// yieldFor lets other goroutines run for a while. On one processor, a sleep would end just as the
// busy goroutine blocks, so that no sample shows it at work. After a yield, the caller goes on
// when that goroutine is preempted.
func yieldFor(d time.Duration) {
	for began := time.Now(); time.Since(began) < d; {
		runtime.Gosched()
	}
}

// largest names the line of the code under test that has most of the memory, in objects or in
// goroutines. It is empty if no line has a tenth of it.
func (b *Bubble) largest(now reading) (none contract.Message) {
	if now.stacks > now.memory/2 {
		return b.mostGoroutines()
	}
	n, _ := runtime.MemProfile(nil, false)
	records := make([]runtime.MemProfileRecord, 2*n)
	n, complete := runtime.MemProfile(records, false)
	if !complete {
		return none
	}
	bytes := map[string]int64{}
	places := map[string]contract.Message{}
	for _, r := range records[:n] {
		calls := ownCalls(r.Stack())
		where := calls.String()
		places[where] = calls
		// The runtime samples one allocation per MemProfileRate bytes.
		bytes[where] += max(r.InUseBytes(), r.InUseObjects()*int64(runtime.MemProfileRate))
	}
	delete(bytes, "")
	where := mostCommon(bytes, func(n int64) int64 { return n })
	if bytes[where] < now.memory/10 {
		return none
	}
	return contract.Say("About %d MB were allocated in %s.\n", bytes[where]>>20, places[where])
}

// ownCalls describes the innermost calls of the code under test in a stack, if it has any.
func ownCalls(stack []uintptr) (calls contract.Message) {
	const most = 3
	var places []string
	for frames, more := runtime.CallersFrames(stack), true; more && len(places) < most; {
		var call runtime.Frame
		call, more = frames.Next()
		f := frame{function: call.Function, at: fmt.Sprintf("%s:%d", call.File, call.Line)}
		if f.function != "" && !f.ours() {
			places = append(places, f.place())
		}
	}
	for i, place := range places {
		if i == 0 {
			calls = contract.Verbatim(place)
		} else {
			calls = contract.Say("%s,\ncalled by %s", calls, place)
		}
	}
	return calls
}

// mostGoroutines names the line at which most of the bubble's goroutines are.
func (b *Bubble) mostGoroutines() contract.Message {
	const sampled = 2000 // parsing all of them would take minutes
	all, _ := goroutines()
	members := b.members(all)
	at := map[string]int64{}
	for _, g := range members[max(0, len(members)-sampled):] {
		at[g.place().String()]++
	}
	return contract.Say("There are %d goroutines. In a sample, their most common place is %s.\n",
		runtime.NumGoroutine(), mostCommon(at, func(n int64) int64 { return n }))
}

// mostCommon returns the key with the greatest weight, "" if there is none.
func mostCommon[V any](m map[string]V, weight func(V) int64) string {
	if len(m) == 0 {
		return ""
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(m)),
		func(a, b string) int { return cmp.Compare(weight(m[a]), weight(m[b])) })
}
