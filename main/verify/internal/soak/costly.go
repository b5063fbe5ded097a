package main

// costly has the scenarios that get only some of the seeds, by the folders of their references. The
// numbers are percentages.
var costly = map[string]map[string]int{}

// seedsOf returns how many of n seeds a scenario gets. It rounds up, so that none goes without.
func seedsOf(dir, test string, n int) int {
	percent, isCostly := costly[dir][test]
	if !isCostly {
		return n
	}
	return (n*percent + 99) / 100
}
