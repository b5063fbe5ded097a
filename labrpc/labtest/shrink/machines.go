package shrink

import (
	"path"
	"slices"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// minGroupSize is the smallest number of servers with which the course's tests run a replicated
// service.
const minGroupSize = 3

// reduceMachines removes machines from s.best, the smallest failing case so far. It removes the
// last machines first, and continues for as long as the case still fails.
func (s *shrinker) reduceMachines() {
	for adopted := true; adopted; {
		adopted = s.tryFewerMachines()
	}
}

// tryFewerMachines tries to remove the last few machines, and reports whether it succeeded.
func (s *shrinker) tryFewerMachines() bool {
	counts := []int{2, 1} // Removing two keeps the size of a cluster odd.
	isCourseCode := s.original.Learners
	if isCourseCode {
		// Code written for the course needs minGroupSize servers per replica group. A group of
		// that size can be removed only as a whole.
		counts = append(counts, minGroupSize)
	}
	for _, count := range counts {
		remaining := s.best.Nodes - count
		if remaining < 1 {
			continue
		}
		adopted := s.tryChange(func(c *Case) { c.keepMachines(s.original.Machines, remaining) })
		if adopted {
			return true
		}
	}
	return false
}

// keepMachines limits c to the first n of machines. It removes the other machines from the faults
// and operations of c. It also removes their twins. A twin is a duplicate of a machine, created by
// a Byzantine fault.
func (c *Case) keepMachines(machines []string, n int) {
	isRemoved := func(name string) bool {
		return slices.ContainsFunc(machines[n:],
			func(machine string) bool { return name == machine || name == fault.TwinOf(machine) })
	}
	c.Nodes = n
	c.Faults = removeFromFaults(c.Faults, isRemoved)
	c.Ops = slices.DeleteFunc(c.Ops, func(op sim.Operation) bool { return isRemoved(op.Node) })
}

// removeFromFaults returns a copy of faults without the machines for which isRemoved is true. It
// drops any fault that is left without an effect.
func removeFromFaults(faults fault.Schedule, isRemoved func(name string) bool) fault.Schedule {
	filter := func(names []string) []string {
		return slices.DeleteFunc(slices.Clone(names), isRemoved)
	}
	kept := fault.Schedule{}
	for _, before := range faults {
		after := before
		after.Nodes = filter(before.Nodes)
		after.From = filter(before.From)
		after.To = filter(before.To)
		after.Groups = nil
		for _, group := range before.Groups {
			if members := filter(group); len(members) > 0 {
				after.Groups = append(after.Groups, members)
			}
		}
		if !hasLostEffect(before, after) {
			kept = append(kept, after)
		}
	}
	return kept
}

// hasLostEffect compares a fault before and after machines were removed from it. It reports
// whether the fault has no target left, or is a network partition with fewer than two sides.
func hasLostEffect(before, after fault.Fault) bool {
	lostNodes := len(before.Nodes) > 0 && len(after.Nodes) == 0
	lostSenders := len(before.From) > 0 && len(after.From) == 0
	lostReceivers := len(before.To) > 0 && len(after.To) == 0
	lostSides := len(before.Groups) > 0 && len(after.Groups) < 2
	return lostNodes || lostSenders || lostReceivers || lostSides
}

// groupsAreLargeEnough compares two lists of machines. It reports whether every replica group that
// remains has at least minGroupSize machines, or as many as it had before.
func groupsAreLargeEnough(before, after []string) bool {
	sizesBefore := groupSizes(before)
	for group, size := range groupSizes(after) {
		if size < min(minGroupSize, sizesBefore[group]) {
			return false
		}
	}
	return true
}

// groupSizes counts the machines in each replica group. The group of "raft/2" is "raft".
func groupSizes(machines []string) map[string]int {
	sizes := map[string]int{}
	for _, name := range machines {
		sizes[path.Dir(name)]++
	}
	return sizes
}
