package mr

import "6.824/mr/internal/memlimit"

// MemoryLimit returns how many bytes this process and its children may use: the minimum of
// GOMEMLIMIT, the limits of its control groups (containers have those), and half of ulimit -v on
// Linux. It is [math.MaxInt64] if there is no limit.
func MemoryLimit() int64 { return memlimit.Bytes() }

// defaultMemory returns the default of [WorkerConfig].Memory.
func defaultMemory() int { return int(min(64<<20, MemoryLimit()/4)) }

// CheckFits returns an error if the whole file can't be in this machine's memory at once.
func (f File) CheckFits() error { return memlimit.CheckFits(f.Size) }
