package bubble

import (
	"cmp"
	"fmt"
	"maps"
	"runtime"
	"slices"

	"6.824/labrpc/labtest/contract"
)

// describeMemoryUse names the place in the code under test that is responsible for the most
// memory, in either heap objects or goroutine stacks. The message is empty if no place accounts
// for a significant share.
func (b *Bubble) describeMemoryUse(current usage) contract.Message {
	if current.stackBytes > current.memory/2 {
		return b.describeGoroutinePileUp()
	}
	minBytes := current.memory / 10
	return describeTopAllocationSite(minBytes)
}

// describeTopAllocationSite names the calls that have allocated the most live heap memory. The
// message is empty if those calls account for less than minBytes.
func describeTopAllocationSite(minBytes int64) contract.Message {
	count, _ := runtime.MemProfile(nil, false)
	records := make([]runtime.MemProfileRecord, 2*count) // The profile may grow between the calls.
	count, ok := runtime.MemProfile(records, false)
	if !ok {
		return contract.Message{}
	}

	bytesBySite := map[string]int64{}
	descriptions := map[string]contract.Message{}
	for _, record := range records[:count] {
		description := describeUserCalls(record.Stack())
		site := description.String()
		if site == "" {
			continue
		}
		descriptions[site] = description
		// The runtime samples one allocation per MemProfileRate bytes, so each sampled object
		// stands for at least that much memory.
		estimate := record.InUseObjects() * int64(runtime.MemProfileRate)
		bytesBySite[site] += max(record.InUseBytes(), estimate)
	}

	top := keyOfMax(bytesBySite)
	if bytesBySite[top] < minBytes {
		return contract.Message{}
	}
	return contract.Say("About %d MB were allocated in %s.\n",
		bytesBySite[top]/megabyte, descriptions[top])
}

// describeUserCalls describes the innermost few calls of stack that are in the code under test.
// The message is empty if there are none.
func describeUserCalls(stack []uintptr) contract.Message {
	const maxCalls = 3
	var locations []string
	frames := runtime.CallersFrames(stack)
	for len(locations) < maxCalls {
		call, more := frames.Next()
		f := frame{function: call.Function, position: fmt.Sprintf("%s:%d", call.File, call.Line)}
		if f.function != "" && !f.isInfrastructure() {
			locations = append(locations, f.location())
		}
		if !more {
			break
		}
	}
	if len(locations) == 0 {
		return contract.Message{}
	}

	description := contract.Verbatim(locations[0])
	for _, caller := range locations[1:] {
		description = contract.Say("%s,\ncalled by %s", description, caller)
	}
	return description
}

// describeGoroutinePileUp gives the number of goroutines, and names the source position at which
// the most goroutines of the bubble are found.
func (b *Bubble) describeGoroutinePileUp() contract.Message {
	const sampleSize = 2000 // Parsing every stack could take minutes.
	dump, _ := b.dumpGoroutines()
	members := b.members(dump)
	if len(members) == 0 {
		return contract.Message{}
	}
	countByLocation := map[string]int64{}
	for _, g := range members[max(0, len(members)-sampleSize):] {
		countByLocation[g.location().String()]++
	}
	return contract.Say("There are %d goroutines. In a sample, their most common place is %s.\n",
		runtime.NumGoroutine(), keyOfMax(countByLocation))
}

// keyOfMax returns the key with the greatest value, or "" if m is empty. In a tie, the smallest
// key wins.
func keyOfMax(m map[string]int64) string {
	if len(m) == 0 {
		return ""
	}
	keys := slices.Sorted(maps.Keys(m))
	return slices.MaxFunc(keys, func(a, b string) int { return cmp.Compare(m[a], m[b]) })
}
