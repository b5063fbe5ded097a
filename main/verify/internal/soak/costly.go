package main

import "cmp"

// others stands for the scenarios of a reference that its entry in [costly] does not name.
const others = "*"

// costly has the scenarios that get only some of the seeds, by the folders of their references. The
// numbers are percentages.
var costly = map[string]map[string]int{
	// These protocols sign their messages.
	"main/agreement/pbft":      {others: 40, "TestCampaigns": 10, "TestOneLiarTooMany": 20},
	"main/agreement/stake":     {others: 20},
	"main/agreement/streamlet": {others: 30, "TestCampaigns": 15},
}

// seedsOf returns how many of n seeds a scenario gets. It rounds up, so that none goes without.
func seedsOf(dir, test string, n int) int {
	percent := cmp.Or(costly[dir][test], costly[dir][others], 100)
	return (n*percent + 99) / 100
}
