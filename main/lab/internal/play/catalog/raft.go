package catalog

import "time"

// raftMutants is the directory of the patches that add bugs to the reference Raft.
const raftMutants = "raft/rafttest/mutants/"

// Raft is the playground of the reference Raft, which replicates a single integer register. In
// each challenge, the user must exploit one bug to violate a safety property.
var Raft = &Lab{
	ID:    "raft",
	Speed: 0.1,
	Delay: 20 * time.Millisecond,
	Controls: []Control{
		{Op: "put", Target: Node, Fields: []Field{
			{Name: "value", Kind: Int, Min: 1, Max: 999_999, Default: 1},
		}},
		{Op: "get", Target: Node},
		{Op: "transfer", Target: Node, Fields: []Field{{Name: "to", Kind: OneNode}}},
	},
	Setups: []Setup{
		{ID: "free"},
		{
			ID:           "lost-commit",
			Mutant:       raftMutants + "votes/no-up-to-date-check.patch",
			TargetChecks: []string{"Leader Completeness"},
			NumHints:     3,
		},
		{
			ID:           "stale-read",
			Mutant:       raftMutants + "reads/no-round.patch",
			TargetChecks: []string{"linearizability"},
			NumHints:     3,
		},
		{
			ID:            "two-leaders",
			Mutant:        raftMutants + "votes/voted-for-not-persisted.patch",
			IgnoredChecks: []string{"one vote per term"},
			TargetChecks:  []string{"Election Safety"},
			NumHints:      3,
		},
		{
			ID:            "figure-8",
			Mutant:        raftMutants + "log/old-term-committed-by-counting.patch",
			IgnoredChecks: []string{"leaders commit by their own term's entries"},
			TargetChecks:  []string{"Leader Completeness"},
			NumHints:      4,
		},
		// This patch adds no bug. It turns off features beyond Figure 2 of the Raft paper, such as
		// pre-vote.
		{ID: "plain", Mutant: "main/lab/internal/play/playgrounds/plain.patch"},
	},
}

// StudentRaft is the playground of a student's Raft. It disables "timeout" because the simulator
// cannot see the student's timers, and "transfer" because the course's API has no leadership
// transfer.
var StudentRaft = &Lab{
	ID:       Raft.ID,
	Speed:    Raft.Speed,
	Delay:    Raft.Delay,
	Controls: Raft.Controls,
	Setups:   []Setup{{ID: "own", DisabledOps: []string{"timeout", "transfer"}}},
}
