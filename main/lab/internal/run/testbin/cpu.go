package testbin

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"
)

// ErrCPULimit means that a process has used up [Batch.CPU].
var ErrCPULimit = errors.New("out of processor time")

// MeasuresCPU reports whether [CPUTime] works on this system.
const MeasuresCPU = runtime.GOOS == "linux"

// CPUTime returns the processor time of a running process and of the running descendants that its
// main thread has started, such as those in a container. It returns 0 if that is not known.
func CPUTime(pid int) time.Duration { return usageOf(pid).cpu }

// usage is what processes have taken of the machine.
type usage struct {
	cpu    time.Duration
	memory int64 // resident, in bytes
}

// usageOf returns the usage of the processes that [CPUTime] counts.
func usageOf(pid int) (used usage) {
	const tick = 10 * time.Millisecond // the unit of utime and stime in proc(5)
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
	if len(fields) < 22 {
		return usage{}
	}
	for _, field := range fields[11:13] {
		ticks, _ := strconv.Atoi(field)
		used.cpu += time.Duration(ticks) * tick
	}
	pages, _ := strconv.ParseInt(fields[21], 10, 64)
	used.memory = pages * int64(os.Getpagesize())
	for _, child := range children(pid) {
		more := usageOf(child)
		used.cpu = used.cpu + more.cpu
		used.memory = used.memory + more.memory
	}
	return used
}

// children returns the running processes that the main thread of a process has started.
func children(pid int) (all []int) {
	list, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", pid))
	for field := range strings.FieldsSeq(string(list)) {
		child, _ := strconv.Atoi(field)
		all = append(all, child)
	}
	return all
}

// innermost returns the process that a container runs.
func innermost(pid int) int {
	if all := children(pid); len(all) > 0 {
		return innermost(all[0])
	}
	return pid
}
