package property

import (
	"regexp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// VoteIsSaved requires a vote to be on disk before another server can rely on it (Figure 2,
// persistent state).
var VoteIsSaved = Checks.Add(sim.Check{
	Name:  "a vote is on disk before it is granted",
	Kind:  contract.Safety,
	Paper: "Raft extended, Figure 2",
	Facts: []contract.Fact{contract.FactVoteNotSaved},
	Act:   &sim.Act{Fields: []*regexp.Regexp{VoteField, SaveCall}, Save: true},
})

// StoredBeforeAcknowledged requires a server to store an entry before its copy counts towards a
// majority (Figure 2, §5.3).
var StoredBeforeAcknowledged = Checks.Add(sim.Check{
	Name:  "an entry is stored before it is acknowledged",
	Kind:  contract.Safety,
	Paper: "Raft extended, Figure 2 and §5.3",
	Facts: []contract.Fact{contract.FactEntriesNotSaved},
	Act:   &sim.Act{Fields: []*regexp.Regexp{LogField, SaveCall}, Save: true},
})

// AcknowledgedStaysStored requires a server to keep an entry that it has acknowledged, in its log
// or its snapshot, unless a later leader's entries conflict with it (§5.3, §7).
var AcknowledgedStaysStored = Checks.Add(sim.Check{
	Name:  "an acknowledged entry stays stored",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.3, §7 and Figures 2 and 13",
	Facts: []contract.Fact{
		contract.FactCutWithoutConflict,
		contract.FactOldLeaderObeyed,
		contract.FactSnapshotSavedApart,
		contract.FactMatchingTailDropped,
	},
	Act: &sim.Act{Fields: []*regexp.Regexp{LogField, SaveCall}, Save: true},
})

// WhatIsOnDiskSurvives requires a server to restart with the log and the snapshot that it has
// saved (Figure 2, persistent state).
var WhatIsOnDiskSurvives = Checks.Add(sim.Check{
	Name:  "what is on disk survives",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.1 and Figure 2",
})

// AcknowledgedEntriesSurvive requires the cluster never to lose a command that a client knows to
// be committed (§5.3, §8).
var AcknowledgedEntriesSurvive = Checks.Add(sim.Check{
	Name:  "acknowledged entries survive",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.3 and §8",
})
