// Package memlimit finds out how much memory this process may use. A worker sizes its buffers by
// the limit, and refuses input that can't fit instead of being killed by the system.
package memlimit

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
)

// Bytes returns the minimum of GOMEMLIMIT and the limits that the system enforces. It is
// [math.MaxInt64] if there is no limit.
func Bytes() int64 { return min(debug.SetMemoryLimit(-1), hardLimit()) }

// hardLimit is the limit that the system enforces: that of the process's control groups, or half
// of ulimit -v. GOMEMLIMIT is not part of it, since that only guides the garbage collector.
var hardLimit = sync.OnceValue(func() int64 {
	if runtime.GOOS != "linux" { // only Linux has these files; in a browser, the read may hang
		return math.MaxInt64
	}
	groups, _ := os.ReadFile("/proc/self/cgroup")
	limits, _ := os.ReadFile("/proc/self/limits")
	limit := groupLimit("/sys/fs/cgroup", string(groups))
	_, rest, _ := strings.Cut(string(limits), "Max address space")
	var space int64
	if _, err := fmt.Sscan(rest, &space); err == nil { // otherwise it is "unlimited"
		limit = min(limit, space/2) // Go's runtime reserves much address space that it never uses
	}
	return limit
})

// ErrTooLarge marks input that this process can never hold.
var ErrTooLarge = errors.New("too large")

// CheckFits returns an error if size bytes of input can't be in memory at once.
func CheckFits(size int64) error {
	if size > hardLimit() {
		return fmt.Errorf("%d MiB must be mapped at once, but memory is limited to %d MiB: %w",
			size>>20, hardLimit()>>20, ErrTooLarge)
	}
	return nil
}

// groupLimit returns the lowest limit of the given control groups, which are lines of the form
// hierarchy:controllers:path. It looks below root for the files of both cgroup v1 and v2. In a
// container, the path may be the host's and not exist; the container's limit is then at the root.
func groupLimit(root, groups string) int64 {
	limit := int64(math.MaxInt64)
	look := func(dir, group, file string) {
		for {
			b, err := os.ReadFile(path.Join(root, dir, group, file))
			if err == nil {
				n, err := strconv.ParseInt(strings.TrimSpace(string(b)), 10, 64)
				if err == nil { // otherwise it is "max"
					limit = min(limit, n)
				}
			}
			if group == "/" || group == "." || group == "" {
				return
			}
			group = path.Dir(group) // a group's limit also holds for its descendants
		}
	}
	for line := range strings.Lines(groups) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		switch {
		case len(fields) < 3:
		case fields[1] == "":
			look("", fields[2], "memory.max")
			look("unified", fields[2], "memory.max")
		case strings.Contains(","+fields[1]+",", ",memory,"):
			look("memory", fields[2], "memory.limit_in_bytes")
		}
	}
	return limit
}
