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
func CPUTime(pid int) (used time.Duration) {
	const tick = 10 * time.Millisecond // the unit of utime and stime in proc(5)
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
	if len(fields) < 13 {
		return 0
	}
	for _, field := range fields[11:13] {
		ticks, _ := strconv.Atoi(field)
		used += time.Duration(ticks) * tick
	}
	children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", pid))
	for field := range strings.FieldsSeq(string(children)) {
		child, _ := strconv.Atoi(field)
		used += CPUTime(child)
	}
	return used
}
