package shrink

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/jsonl"
	"6.824/labrpc/labtest/sim"
)

// simplify works on the best case, which is the smallest failing case so far. It replaces faults
// and client operations by simpler variants, and shortens the run. Each change is kept only if the
// case still fails. The case must list all its faults and operations (Played must be true).
func (s *shrinker) simplify() {
	simplifyItems(s, func(c *Case) []fault.Fault { return c.Faults }, faultVariants)
	simplifyItems(s, func(c *Case) []sim.Operation { return c.Ops }, operationVariants)
	s.shortenIdlePeriods()
	s.shortenRun()
}

// simplifyItems simplifies each item in a list of the best case. listOf selects the list, and
// variantsOf returns the simpler variants of an item. The first variant with which the case still
// fails replaces the item, and is then simplified in turn.
func simplifyItems[T any](s *shrinker, listOf func(*Case) []T, variantsOf func(T) []T) {
	for i := 0; i < len(listOf(s.best)); {
		adopted := false
		for _, variant := range variantsOf(listOf(s.best)[i]) {
			adopted = s.tryChange(func(c *Case) { listOf(c)[i] = variant })
			if adopted {
				break
			}
		}
		if !adopted {
			i++
		}
	}
}

// operationVariants returns copies of op, each with one simplification of its JSON argument.
func operationVariants(op sim.Operation) []sim.Operation {
	decoder := json.NewDecoder(bytes.NewReader(op.Arg))
	decoder.UseNumber() // Large integers must not be rounded.
	var arg any
	if err := decoder.Decode(&arg); err != nil {
		return nil
	}

	var simplerArgs []any
	switch arg := arg.(type) {
	case string:
		simplerArgs = valueVariants(arg)
	case map[string]any:
		simplerArgs = objectVariants(arg)
	}

	var variants []sim.Operation
	for _, simpler := range simplerArgs {
		if encoded, err := jsonl.Marshal(simpler); err == nil {
			variant := op
			variant.Arg = encoded
			variants = append(variants, variant)
		}
	}
	return variants
}

// objectVariants returns copies of a JSON object, each with one member simplified.
func objectVariants(object map[string]any) []any {
	var variants []any
	for _, key := range slices.Sorted(maps.Keys(object)) {
		for _, value := range valueVariants(object[key]) {
			variant := maps.Clone(object)
			variant[key] = value
			variants = append(variants, variant)
		}
	}
	return variants
}

// valueVariants returns simpler versions of a JSON value: "x" for a long string, and for a list,
// the lists with one element removed.
func valueVariants(value any) []any {
	const maxUnchangedLength = 12
	var variants []any
	switch value := value.(type) {
	case string:
		if len(value) > maxUnchangedLength {
			variants = append(variants, "x")
		}
	case []any:
		for _, list := range shorterLists(value) {
			variants = append(variants, list)
		}
	}
	return variants
}

// shorterLists returns the nonempty lists that result from removing one element of list.
func shorterLists[T any](list []T) [][]T {
	if len(list) <= 1 {
		return nil
	}
	lists := make([][]T, len(list))
	for i := range list {
		lists[i] = without(list, i, i+1)
	}
	return lists
}

// milderCrashModes maps each crash mode to the modes to try in its place.
var milderCrashModes = map[disk.CrashMode][]disk.CrashMode{
	disk.Zeros: {disk.Torn},
	disk.Torn:  {disk.Lose, disk.Keep},
	disk.Lose:  {disk.Keep},
}

// faultVariants returns the valid faults that are weaker than f in one respect.
func faultVariants(f fault.Fault) []fault.Fault {
	var variants []fault.Fault
	add := func(change func(*fault.Fault)) {
		variant := f
		change(&variant)
		if err := variant.Check(); err == nil {
			variants = append(variants, variant)
		}
	}

	for _, nodes := range shorterLists(f.Nodes) {
		add(func(v *fault.Fault) { v.Nodes = nodes })
	}
	for _, senders := range shorterLists(f.From) {
		add(func(v *fault.Fault) { v.From = senders })
	}
	for _, receivers := range shorterLists(f.To) {
		add(func(v *fault.Fault) { v.To = receivers })
	}
	if f.Link != nil {
		for _, link := range linkVariants(*f.Link) {
			add(func(v *fault.Fault) { v.Link = &link })
		}
	}
	// N is usually a count, such as the number of failed writes. But in a fault that corrupts a
	// bit on disk, N selects the bit, so a smaller N is not simpler.
	if f.Kind != fault.KindRot {
		for _, n := range smallerCounts(f.N) {
			add(func(v *fault.Fault) { v.N = n })
		}
	}
	for _, mode := range milderCrashModes[f.Mode] {
		add(func(v *fault.Fault) { v.Mode = mode })
	}

	// Add two variants of half the duration. One covers the first half of the original period, and
	// the other covers the second half.
	const minDurationToSplit = 20 * time.Millisecond
	if f.For >= minDurationToSplit {
		half := (f.For / 2).Round(time.Millisecond)
		add(func(v *fault.Fault) { v.For = half })
		add(func(v *fault.Fault) {
			v.At += f.For - half
			v.For = half
		})
	}
	return variants
}

// linkVariants returns copies of a network link's conditions, each with one impairment removed.
func linkVariants(link labrpc.Conditions) []labrpc.Conditions {
	repairs := []func(*labrpc.Conditions){
		func(c *labrpc.Conditions) { c.DropRequest = 0 },
		func(c *labrpc.Conditions) { c.DropReply = 0 },
		func(c *labrpc.Conditions) { c.Duplicate = 0 },
		func(c *labrpc.Conditions) { c.Reorder, c.ReorderBy = 0, labrpc.Dist{} },
		func(c *labrpc.Conditions) { c.Delay = labrpc.Dist{} },
		func(c *labrpc.Conditions) { c.Bandwidth, c.Queue = 0, 0 },
	}
	var variants []labrpc.Conditions
	for _, repair := range repairs {
		variant := link
		repair(&variant)
		if variant != link {
			variants = append(variants, variant)
		}
	}
	return variants
}
