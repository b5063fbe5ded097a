package main

import "cmp"

// A share has the percentages of the fixed and of the fresh seeds that a scenario gets.
type share struct{ fixed, fresh int }

// others stands for the scenarios of a reference that its entry in [costly] does not name.
const others = "*"

// costly has the scenarios that get fewer seeds, by the folders of their references. That keeps the
// soak within five hours of CPU time. Fresh seeds are cut first: one costs about three times as
// much as a fixed one, and each commit brings new ones.
var costly = map[string]map[string]share{
	"raft": {others: {100, 40}},
	"kvraft": {
		others:                {100, 30},
		"TestLargeSnapshots":  {30, 10},
		"TestLargeValues":     {20, 10},
		"TestThousandsOfKeys": {20, 10},
	},
	"shardctrler": {"TestLinearizable": {100, 30}},
	"shardkv": {
		others:                 {100, 20},
		"TestCrashAtEachPiece": {20, 10},
		"TestCutOffAtEachStep": {30, 10},
		"TestLargeShard":       {10, 5},
		"TestLateLocks":        {30, 10},
		"TestManyGroups":       {30, 10},
	},
	"pow": {
		others:          {100, 30},
		"TestBackbone":  {30, 10},
		"TestRace":      {30, 10},
		"TestStaleRate": {30, 10},
		"TestSybils":    {20, 10},
	},
	"main/6.5840/kvraft1":  {others: {50, 30}},
	"main/6.5840/shardkv1": {others: {15, 10}},
	"main/agreement/pbft": {
		others:          {40, 30},
		"TestCampaigns": {10, 30},
	},
	"main/agreement/stake":     {others: {30, 10}},
	"main/agreement/streamlet": {others: {30, 25}},
}

// shareOf returns the share of a reference's scenario.
func shareOf(dir, test string) share {
	return cmp.Or(costly[dir][test], costly[dir][others], share{100, 100})
}

// percentOf returns a percentage of n seeds. It rounds up, so that no scenario goes without.
func percentOf(n, percent int) int { return (n*percent + 99) / 100 }
