package catalog

import "time"

// The fields of a client's request.
var (
	keyField   = Field{Name: "key", Kind: Text, Min: 1, Max: 24, Default: "x"}
	valueField = Field{Name: "value", Kind: Text, Min: 1, Max: 48, Default: "b"}
)

var (
	get    = Control{Op: "get", On: Node, Fields: []Field{keyField}}
	put    = Control{Op: "put", On: Node, Fields: []Field{keyField, valueField}}
	extend = Control{Op: "append", On: Node, Fields: []Field{keyField, valueField}}
)

const storeMutants = "kvraft/kvtest/mutants/"

// wrongValue are the checks that find a wrong value: at once, or if writes overlap.
var wrongValue = []string{"a client reads what was written", "a write happens once",
	"linearizability"}

// Store is the playground of the key/value store.
var Store = &Lab{
	ID: "store", Speed: 0.2, Delay: 20 * time.Millisecond,
	Controls: []Control{get, put, extend, {Op: "fill", On: Node}},
	Setups: []Setup{
		{ID: "free", Begin: 2 * time.Second},
		{ID: "append-twice", Begin: 2 * time.Second, Wins: wrongValue, Hints: 3,
			Mutant: storeMutants + "sessions/no-dedup.patch"},
		{ID: "stale-read", Begin: 2 * time.Second, Wins: wrongValue, Hints: 3,
			Mutant: storeMutants + "reads/leader-local.patch"},
	},
}

func groupField(usual string) Field {
	return Field{Name: "group", Kind: Choice, Options: []string{"100", "101", "102"},
		Default: usual}
}

// Shards is the playground of the sharded store.
var Shards = &Lab{
	ID: "shards", Speed: 0.2, Delay: 20 * time.Millisecond,
	Controls: []Control{
		{Op: "join", On: World, Fields: []Field{groupField("101")}},
		{Op: "leave", On: World, Fields: []Field{groupField("100")}},
		{Op: "move", On: World,
			Fields: []Field{{Name: "shard", Kind: Int, Max: 9, Default: 0}, groupField("100")}},
		get, put, extend,
	},
	Setups: []Setup{{ID: "free", Begin: 3 * time.Second}},
}

// MapReduce is the playground that counts the words of a text.
var MapReduce = &Lab{
	ID: "mr", Speed: 1, Delay: 100 * time.Millisecond,
	Controls: []Control{{Op: "count", On: World, Fields: []Field{
		{Name: "text", Kind: LongText, Min: 1, Max: 16_000,
			Default: "The boss hands out pages, and the workers count the words on the pages. " +
				"If a worker falls silent, the boss hands its page to another worker."}}}},
	Setups: []Setup{{ID: "free"}},
}
