package catalog

import "time"

// The fields of a client's request.
var (
	keyField   = Field{Name: "key", Kind: Text, Min: 1, Max: 24, Default: "x"}
	valueField = Field{Name: "value", Kind: Text, Min: 1, Max: 48, Default: "b"}
)

// The client requests of both key/value stores.
var (
	getControl    = Control{Op: "get", Target: Node, Fields: []Field{keyField}}
	putControl    = Control{Op: "put", Target: Node, Fields: []Field{keyField, valueField}}
	appendControl = Control{Op: "append", Target: Node, Fields: []Field{keyField, valueField}}
)

// storeMutants is the directory of the patches that add bugs to the reference store.
const storeMutants = "kvraft/kvtest/mutants/"

// wrongValueChecks are the checks that can fail when a client reads a wrong value. Which of them
// fails first depends on whether writes overlap.
var wrongValueChecks = []string{
	"a client reads what was written",
	"a write happens once",
	"linearizability",
}

// Store is the playground of the replicated key/value store.
var Store = &Lab{
	ID:    "store",
	Speed: 0.2,
	Delay: 20 * time.Millisecond,
	Controls: []Control{
		getControl,
		putControl,
		appendControl,
		{Op: "fill", Target: Node}, // sends enough writes to trigger a snapshot
	},
	Setups: []Setup{
		{ID: "free", StartTime: 2 * time.Second},
		{
			ID:           "append-twice",
			StartTime:    2 * time.Second,
			Mutant:       storeMutants + "sessions/no-dedup.patch",
			TargetChecks: wrongValueChecks,
			NumHints:     3,
		},
		{
			ID:           "stale-read",
			StartTime:    2 * time.Second,
			Mutant:       storeMutants + "reads/leader-local.patch",
			TargetChecks: wrongValueChecks,
			NumHints:     3,
		},
	},
}

// groupField returns a field that selects one of the three replica groups by its ID.
func groupField(defaultID string) Field {
	groupIDs := []string{"100", "101", "102"}
	return Field{Name: "group", Kind: Choice, Options: groupIDs, Default: defaultID}
}

// Shards is the playground of the sharded key/value store.
var Shards = &Lab{
	ID:    "shards",
	Speed: 0.2,
	Delay: 20 * time.Millisecond,
	Controls: []Control{
		{Op: "join", Target: World, Fields: []Field{groupField("101")}},
		{Op: "leave", Target: World, Fields: []Field{groupField("100")}},
		{Op: "move", Target: World, Fields: []Field{
			{Name: "shard", Kind: Int, Max: 9, Default: 0},
			groupField("100"),
		}},
		getControl,
		putControl,
		appendControl,
	},
	Setups: []Setup{{ID: "free", StartTime: 3 * time.Second}},
}
