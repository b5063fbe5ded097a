package labtest

import (
	"io"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/hunt"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
)

// This file forwards the names that have moved to subpackages, so that programs written against
// earlier releases still compile.

// Deprecated: Use [sim.World].
type World = sim.World

// Deprecated: Use [sim.Machine].
type Node = sim.Machine

// Deprecated: Use [sim.Event].
type Event = sim.Event

// Deprecated: Use [sim.History].
type History = sim.History

// Deprecated: Use [sim.Operation].
type Operation = sim.Operation

// Deprecated: Use [sim.Player].
type Player = sim.Player

// Deprecated: Use [sim.Violation].
type Violation = sim.Violation

// Deprecated: Use [disk.Disk].
type Disk = disk.Disk

// Deprecated: Use [disk.Write].
type DiskWrite = disk.Write

// Deprecated: Use [disk.Volume].
type Volume = disk.Volume

// Deprecated: Use [disk.CrashMode].
type CrashMode = disk.CrashMode

// Deprecated: Use [fault.Fault].
type Fault = fault.Fault

// Deprecated: Use [fault.Generator].
type Generator = fault.Generator

// Deprecated: Use [fault.Schedule].
type Schedule = fault.Schedule

// Deprecated: Use [linear.ReadOnly].
type ReadOnly = linear.ReadOnly

// Deprecated: Use [linear.Unknown].
type Unknown = linear.Unknown

// Deprecated: Use [shrink.Case].
type Case = shrink.Case

// Deprecated: Use [contract.Shrunk].
type Shrunk = contract.Shrunk

// Deprecated: Use the constants of package [disk].
const (
	Keep = disk.Keep
	Lose = disk.Lose
	Torn = disk.Torn
)

// Deprecated: Use the errors of package [disk].
var (
	ErrCrashed = disk.ErrCrashed
	ErrDisk    = disk.ErrDisk
	ErrFenced  = disk.ErrFenced
)

// Deprecated: Use [sim.NewHistory].
func NewHistory(w *World, model porcupine.Model) *History { return sim.NewHistory(w, model) }

// Deprecated: Use [sim.InTurn].
func InTurn[C any](client func(name string) C, do func(C, Operation)) func(*sim.Actor, Operation) {
	return sim.InTurn(client, func(_ *sim.Actor, c C, op Operation) { do(c, op) })
}

// Deprecated: Use [hunt.Hunter].
type Hunter struct {
	Nodes  []string
	Leader func() (node string, ok bool)
	Moment func(Event) bool
}

// Hunt calls [hunt.Hunter.Hunt] on behalf of the scenario's own goroutine.
func (h Hunter) Hunt(w *World, span time.Duration) {
	leader := func(*sim.Actor) (string, bool) { return h.Leader() }
	hunt.Hunter{Nodes: h.Nodes, Leader: leader, Moment: h.Moment}.Hunt(w.Self(), span)
}

// Deprecated: Use [shrink.Load].
func LoadCase(r io.Reader) (*Case, error) { return shrink.Load(r) }

// Deprecated: Use [shrink.LoadFile].
func LoadCaseFile(path string) (*Case, error) { return shrink.LoadFile(path) }

// Deprecated: Use [fault.Load].
func LoadSchedule(r io.Reader) (Schedule, error) { return fault.Load(r) }

// Deprecated: Use [fault.Kinds].
func Kinds() []string { return fault.Kinds() }

// Deprecated: Use [fault.KindDoc].
func KindDoc(name string) string { return fault.KindDoc(name) }

// Deprecated: Use [fault.Generators].
func Generators() []Generator { return fault.Generators() }

// Deprecated: Use [fault.GeneratorNames].
func GeneratorNames() []string { return fault.GeneratorNames() }

// Deprecated: Use [fault.Swarm].
func Swarm(r *rand.Rand, nodes []string, span time.Duration, generators ...string) Schedule {
	return fault.Swarm(r, nodes, span, generators...)
}

// Deprecated: Use [fault.Churn].
func Churn(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return fault.Churn(r, nodes, span)
}

// Deprecated: Use [fault.RollingRestarts].
func RollingRestarts(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return fault.RollingRestarts(r, nodes, span)
}

// Deprecated: Use [fault.OneWayCuts].
func OneWayCuts(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return fault.OneWayCuts(r, nodes, span)
}

// Deprecated: Use [fault.DiskFaults].
func DiskFaults(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return fault.DiskFaults(r, nodes, span)
}

// Deprecated: Use "random-partitions" of [fault.Generators].
func RandomPartitions(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return generatorNamed("random-partitions").Draw(r, nodes, span)
}

// Deprecated: Use "bridge" of [fault.Generators].
func Bridge(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return generatorNamed("bridge").Draw(r, nodes, span)
}

// Deprecated: Use "majority-ring" of [fault.Generators].
func MajorityRing(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return generatorNamed("majority-ring").Draw(r, nodes, span)
}

// Deprecated: Use "flaky-links" of [fault.Generators].
func FlakyLinks(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return generatorNamed("flaky-links").Draw(r, nodes, span)
}

// Deprecated: Use "swizzle-clog" of [fault.Generators].
func SwizzleClog(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return generatorNamed("swizzle-clog").Draw(r, nodes, span)
}

// Deprecated: Use "slow-node" of [fault.Generators].
func SlowNode(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return generatorNamed("slow-node").Draw(r, nodes, span)
}

// Deprecated: Use "clock-skew" of [fault.Generators].
func ClockSkew(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return generatorNamed("clock-skew").Draw(r, nodes, span)
}

// Deprecated: Use "pauses" of [fault.Generators].
func Pauses(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return generatorNamed("pauses").Draw(r, nodes, span)
}

// Deprecated: Use "duplicates" of [fault.Generators].
func Duplicates(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return generatorNamed("duplicates").Draw(r, nodes, span)
}

// Deprecated: Use "reorder" of [fault.Generators].
func Reorder(r *rand.Rand, nodes []string, span time.Duration) Schedule {
	return generatorNamed("reorder").Draw(r, nodes, span)
}

// generatorNamed returns the default generator with the given name, which must exist.
func generatorNamed(name string) Generator {
	generators := fault.Generators()
	i := slices.IndexFunc(generators, func(g Generator) bool { return g.Name == name })
	return generators[i]
}
