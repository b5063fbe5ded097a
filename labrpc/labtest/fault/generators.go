package fault

import (
	"fmt"
	"math/rand/v2"
	"time"
)

// A Generator makes random schedules that imitate one kind of real-world failure.
type Generator struct {
	Name string
	Doc  string // a one-line description of the failure
	// Draw returns a schedule for the given machines, using r as its only source of randomness.
	// Every fault ends within span, and a majority stays up if there are at least three machines.
	Draw func(r *rand.Rand, nodes []string, span time.Duration) Schedule
}

// Generators returns the generators that [Swarm] uses by default. See also [OptionalGenerators].
func Generators() []Generator {
	return []Generator{
		{
			Name: "churn",
			Doc: "machines crash at random and come back, with their last " +
				"writes kept, lost or torn",
			Draw: Churn,
		},
		{
			Name: "rolling-restarts",
			Doc:  "one machine after the other is restarted, as in an upgrade",
			Draw: RollingRestarts,
		},
		{
			Name: "random-partitions",
			Doc: "the network splits into groups that don't hear each other, " +
				"as when a switch fails",
			Draw: randomPartitions,
		},
		{
			Name: "bridge",
			Doc:  "two halves of the network don't hear each other, and one machine hears both",
			Draw: bridge,
		},
		{
			Name: "majority-ring",
			Doc:  "every machine hears a majority, each a different one",
			Draw: majorityRing,
		},
		{
			Name: "one-way-cuts",
			Doc:  "messages get through in one direction only, as with a wrong firewall rule",
			Draw: OneWayCuts,
		},
		{
			Name: "flaky-links",
			Doc: "some links lose messages and are slow, as with a bad cable " +
				"or an overloaded network",
			Draw: flakyLinks,
		},
		{
			Name: "swizzle-clog",
			Doc: "links clog one by one and clear in another order, with " +
				"everything sent meanwhile",
			Draw: swizzleClog,
		},
		{
			Name: "slow-node",
			Doc:  "one machine hears and answers late, as if it was about to die",
			Draw: slowNode,
		},
		{
			Name: "disk-faults",
			Doc:  "disks are slow, fail writes, or lose power in the middle of one",
			Draw: DiskFaults,
		},
		{
			Name: "clock-skew",
			Doc:  "clocks run fast or slow",
			Draw: clockSkew,
		},
		{
			Name: "pauses",
			Doc:  "machines stop for a while without noticing, as in a long garbage collection",
			Draw: pauses,
		},
		{
			Name: "duplicates",
			Doc:  "messages arrive twice, as when a sender retries too early",
			Draw: duplicates,
		},
		{
			Name: "reorder",
			Doc:  "messages overtake each other, as when routes change",
			Draw: reorder,
		},
	}
}

// OptionalGenerators returns the generators that [Swarm] uses only on request. Most
// implementations do not claim to survive the faults that these generators make.
func OptionalGenerators() []Generator {
	return []Generator{
		{
			Name: "stragglers",
			Doc:  "some messages arrive seconds later, after several elections",
			Draw: stragglers,
		},
		{
			Name: "zeroed-tails",
			Doc:  "the power fails when a file has grown without its data",
			Draw: zeroedTails,
		},
		{
			Name: "hung-disks",
			Doc:  "disks stop answering, without an error",
			Draw: hungDisks,
		},
		{
			Name: "bit-rot",
			Doc:  "a bit on a disk flips",
			Draw: bitRot,
		},
		{
			Name: "lost-disks",
			Doc:  "a machine comes back with an empty disk, or an old backup",
			Draw: lostDisks,
		},
		{
			Name: "mix-ups",
			Doc:  "disks, addresses and lists of peers are confused",
			Draw: func(r *rand.Rand, nodes []string, span time.Duration) Schedule {
				return MixUps(r, nodes, nil, span)
			},
		},
	}
}

// GeneratorNames returns the names of the default [Generators].
func GeneratorNames() []string {
	var names []string
	for _, g := range Generators() {
		names = append(names, g.Name)
	}
	return names
}

// findGenerator returns the default or optional generator with the given name.
func findGenerator(name string) (Generator, error) {
	var names []string
	for _, g := range append(Generators(), OptionalGenerators()...) {
		if g.Name == name {
			return g, nil
		}
		names = append(names, g.Name)
	}
	return Generator{}, fmt.Errorf("fault: there is no generator %q, only %q", name, names)
}
