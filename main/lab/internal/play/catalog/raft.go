package catalog

import "time"

// raftMutants is the directory of the patches that add bugs to the reference Raft.
const raftMutants = "raft/rafttest/mutants/"

// Raft is the playground of the reference Raft, which replicates a single integer register. In each
// challenge, the user must exploit one bug to violate a safety property.
var Raft = &Lab{
	ID:    "raft",
	Speed: 0.1,
	Delay: 20 * time.Millisecond,
	Controls: []Control{
		{Op: "put", On: Node, Fields: []Field{
			{Name: "value", Kind: Int, Min: 1, Max: 999_999, Default: 1},
		}},
		{Op: "get", On: Node},
		{Op: "transfer", On: Node, Fields: []Field{{Name: "to", Kind: OneNode}}},
	},
	Setups: []Setup{
		{ID: "free"},
		{
			ID:     "lost-commit",
			Mutant: raftMutants + "votes/no-up-to-date-check.patch",
			Wins:   []string{"Leader Completeness"},
			Hints:  3,
		},
		{
			ID:     "stale-read",
			Mutant: raftMutants + "reads/no-round.patch",
			Wins:   []string{"linearizability"},
			Hints:  3,
		},
		{
			ID:        "two-leaders",
			Mutant:    raftMutants + "votes/voted-for-not-persisted.patch",
			Overlooks: []string{"one vote per term"},
			Wins:      []string{"Election Safety"},
			Hints:     3,
		},
		{
			ID:        "figure-8",
			Mutant:    raftMutants + "log/old-term-committed-by-counting.patch",
			Overlooks: []string{"leaders commit by their own term's entries"},
			Wins:      []string{"Leader Completeness"},
			Hints:     4,
		},
		// This patch adds no bug. It turns off extensions of Figure 2, such as pre-vote.
		{ID: "plain", Mutant: "main/lab/internal/play/playgrounds/plain.patch"},
	},
}

// OwnRaft is the playground of a student's Raft. It lacks two controls, because the simulator
// cannot see the timers of such code, and the course's API has no leadership transfer.
var OwnRaft = &Lab{
	ID:       Raft.ID,
	Speed:    Raft.Speed,
	Delay:    Raft.Delay,
	Controls: Raft.Controls,
	Setups:   []Setup{{ID: "own", Without: []string{"timeout", "transfer"}}},
}
