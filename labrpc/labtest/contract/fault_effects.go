package contract

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"6.824/labrpc/labtest/internal/checks"
)

// DescribeFaults says of each fault of the user how often it has struck and whom, and in how many
// runs it has not, with the reason. sums has the counters of those runs. Long lists are cut short.
func DescribeFaults(sums map[string]int64) []Message {
	const maxLines = 10
	struck, missed := describeStrikes(sums), DescribeMisses(sums)
	if more := len(struck) - maxLines; more > 1 {
		struck = append(struck[:maxLines], Say("%d more faults struck", more))
	}
	if more := len(missed) - maxLines; more > 1 {
		missed = append(missed[:maxLines], Say("%d more faults never happened", more))
	}
	return append(struck, missed...)
}

// AnyFaultStruck reports whether a fault of the user has had an effect in some run.
func AnyFaultStruck(sums map[string]int64) bool { return len(countersOf(sums, checks.Struck)) > 0 }

// countersOf returns the counters that begin with prefix, by the rest of their names.
func countersOf(sums map[string]int64, prefix string) map[string]int64 {
	found := map[string]int64{}
	for counter, n := range sums {
		if rest, ok := strings.CutPrefix(counter, prefix); ok {
			found[rest] = n
		}
	}
	return found
}

// describeStrikes returns a line for each fault that has had an effect.
func describeStrikes(sums map[string]int64) (lines []Message) {
	strikes := countersOf(sums, checks.Struck)
	for _, fault := range slices.Sorted(maps.Keys(strikes)) {
		n := strikes[fault]
		victims := listVictims(countersOf(sums, checks.Victim+fault+checks.Detail), n)
		line := Say("struck %d times: %s (%s)", n, fault, victims)
		if n == 1 {
			line = Say("struck once: %s (%s)", fault, victims)
		}
		if messages := sums[checks.AffectedMessages+fault]; messages > 0 {
			line = Say("%s; messages affected: %d", line, messages)
		}
		if writes := sums[checks.AffectedWrites+fault]; writes > 0 {
			line = Say("%s; writes affected: %d", line, writes)
		}
		lines = append(lines, line)
	}
	return lines
}

// listVictims lists the victims of some strikes, as in "kv/0 ×3, kv/2 ×1". There are no numbers
// if each strike has hit all. If the victims are many, the machines of a group count together.
func listVictims(counts map[string]int64, strikes int64) Message {
	const most = 9
	if len(counts) > most {
		groups := map[string]int64{}
		for name, n := range counts {
			groups[strings.TrimRight(name, "0123456789*")+"*"] += n
		}
		counts = groups
	}
	varies := slices.ContainsFunc(slices.Collect(maps.Values(counts)),
		func(n int64) bool { return n != strikes })
	var list []Message
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		victim := Verbatim(name)
		if name == "*" {
			victim = Say("everybody")
		}
		if varies {
			victim = Join(" ", victim, Verbatim(fmt.Sprint("×", counts[name])))
		}
		list = append(list, victim)
	}
	return Join(", ", list...)
}

// DescribeMisses returns a line for each fault and each reason for which it has had no effect.
func DescribeMisses(sums map[string]int64) (lines []Message) {
	methods := slices.Sorted(maps.Keys(countersOf(sums, checks.Called)))
	for _, reason := range []struct {
		prefix string
		why    Message
	}{
		{checks.MissedName, Say("the scenario has no such machine")},
		{checks.MissedSpared, Say("the scenario spares that machine this fault")},
		{checks.MissedRole, Say("no running machine was seen in that role")},
		{checks.MissedEvent, Say("its event did not happen to that machine, or can't be seen in " +
			"this code")},
		{checks.MissedTime, Say("its time fell into the setup, or after the end")},
		{checks.MissedOthers, Say("there is no other server; isolate cuts off the clients")},
		{checks.MissedPersistence, Say("the code has no persistence yet, so it must not crash")},
		{checks.MissedMethod, Say("there was no such RPC, only %s", strings.Join(methods, ", "))},
		{checks.MissedMessages, Say("it met no message that would have arrived without it")},
		{checks.MissedWrites, Say("that machine wrote nothing meanwhile")},
		{checks.MissedClock, Say("that machine's code uses no clock. Computing takes no time " +
			"here: to hold a machine up, use pause")},
		{checks.MissedEffect, Say("that machine was down or idle anyway")},
	} {
		misses := countersOf(sums, reason.prefix)
		for _, fault := range slices.Sorted(maps.Keys(misses)) {
			if runs, why := misses[fault], reason.why; runs == 1 {
				lines = append(lines, Say("never happened in 1 run: %s (%s)", fault, why))
			} else {
				lines = append(lines, Say("never happened in %d runs: %s (%s)", runs, fault, why))
			}
		}
	}
	return lines
}
