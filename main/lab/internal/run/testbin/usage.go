package testbin

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"
)

// ErrCPULimit means that a process has used up [Batch.CPULimit].
var ErrCPULimit = errors.New("out of processor time")

// MeasuresCPU is true if [CPUTime] works on this system. It needs the /proc file system of Linux.
const MeasuresCPU = runtime.GOOS == "linux"

// CPUTime returns the CPU time of a running process and its running descendants, such as the test
// binary inside a sandbox. It returns 0 if the time is not known.
func CPUTime(pid int) time.Duration { return usageOf(pid).cpu }

// usage is the resource usage of a tree of processes.
type usage struct {
	cpu           time.Duration
	residentBytes int64
}

// The positions of fields in /proc/PID/stat, counted from 0 after the command name. See proc(5).
const (
	userTicksField     = 11
	systemTicksField   = 12
	residentPagesField = 21
)

// clockTick is the unit of the times in /proc/PID/stat.
const clockTick = 10 * time.Millisecond

// usageOf returns the usage of a process and its descendants, or zero if the process is gone.
func usageOf(pid int) usage {
	if !MeasuresCPU { // Wine shows its host's /proc, in which the number is another process's.
		return usage{}
	}
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return usage{}
	}
	// The command name is in parentheses, and may itself contain spaces and parentheses.
	afterName := stat[bytes.LastIndexByte(stat, ')')+1:]
	fields := strings.Fields(string(afterName))
	if len(fields) <= residentPagesField {
		return usage{}
	}
	number := func(field int) int64 {
		n, _ := strconv.ParseInt(fields[field], 10, 64) // The kernel writes valid numbers.
		return n
	}

	total := usage{
		cpu:           time.Duration(number(userTicksField)+number(systemTicksField)) * clockTick,
		residentBytes: number(residentPagesField) * int64(os.Getpagesize()),
	}
	for _, child := range childPIDs(pid) {
		childUsage := usageOf(child)
		total.cpu += childUsage.cpu
		total.residentBytes += childUsage.residentBytes
	}
	return total
}

// childPIDs returns the running children that the main thread of a process has started.
func childPIDs(pid int) []int {
	list, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", pid, pid))
	if err != nil {
		return nil
	}
	var children []int
	for field := range strings.FieldsSeq(string(list)) {
		child, _ := strconv.Atoi(field) // The kernel writes valid numbers.
		children = append(children, child)
	}
	return children
}
