package labtest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// workUnits are the units in which suites count useful work. A run counts each unit in a counter
// that is named with the plural, such as "operations".
var workUnits = []string{"agreement", "operation", "block", "map call"}

// summarize returns the line that go test -v prints for a scenario: its description, followed by
// totals over all runs. There must be at least one result. The totals look like this:
//
//	2 seeds, 3 servers, 90 RPCs, 4100 bytes, 8s of virtual time; faults that hit: crash 2
func summarize(sc Scenario, results []*result) string {
	var virtualTime time.Duration
	var bytes int64
	for _, res := range results {
		virtualTime += res.Virtual()
		bytes += res.networkBytes
	}

	sums := sumCounters(results)
	totals := []string{pluralize(int64(len(results)), "seed")}
	hasServers := func(res *result) bool { return res.serverCount > 0 }
	if sums[trace.KindSent] > 0 || slices.ContainsFunc(results, hasServers) {
		totals = append(totals, describeClusterSizes(results),
			pluralize(sums[trace.KindSent], "RPC"), pluralize(bytes, "byte"))
	}
	for _, unit := range workUnits {
		if n, ok := sums[unit+"s"]; ok {
			totals = append(totals, pluralize(n, unit))
		}
	}

	lostMessages := sums[trace.KindDropped] + sums[trace.KindReplyDropped]
	line := fmt.Sprintf("%s, %v of virtual time; faults that hit: %s", strings.Join(totals, ", "),
		virtualTime.Round(time.Millisecond), describeFaultHits(results, lostMessages))
	if sc.Doc == "" {
		return line
	}
	return sc.Doc + " -- " + line
}

// describeClusterSizes returns a phrase such as "3 servers" or "3 to 5 servers".
func describeClusterSizes(results []*result) string {
	var sizes []int64
	for _, res := range results {
		sizes = append(sizes, int64(res.serverCount))
	}
	smallest, largest := slices.Min(sizes), slices.Max(sizes)
	if smallest == largest {
		return pluralize(largest, "server")
	}
	return fmt.Sprintf("%d to %s", smallest, pluralize(largest, "server"))
}

// describeFaultHits says how many faults of each kind have struck, as in "crash 2, partition 1, 7
// messages lost".
func describeFaultHits(results []*result, lostMessages int64) string {
	hits := map[string]int64{}
	for _, res := range results {
		for kind, n := range res.Struck {
			hits[kind] += n
		}
	}

	var parts []string
	for _, kind := range slices.Sorted(maps.Keys(hits)) {
		parts = append(parts, fmt.Sprintf("%s %d", kind, hits[kind]))
	}
	if lostMessages > 0 {
		parts = append(parts, pluralize(lostMessages, "message")+" lost")
	}
	if len(parts) == 0 {
		return "none"
	}
	return strings.Join(parts, ", ")
}

// sumFigures adds up the figures of results, which belong to one suite.
func sumFigures(results []*result) contract.Figures {
	var sum contract.Figures
	for _, res := range results {
		sum.Add(res.Figures)
	}
	return sum
}

// sumCounters adds up each counter over results.
func sumCounters(results []*result) map[string]int64 {
	sums := map[string]int64{}
	for _, res := range results {
		for name, n := range res.Counters {
			sums[name] += n
		}
	}
	return sums
}

// pluralize returns a phrase such as "1 seed" or "2 seeds".
func pluralize(n int64, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprint(n, " ", noun)
}
