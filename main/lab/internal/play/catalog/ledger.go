package catalog

import "time"

// Fields shared by several controls: the height of a block, and a free text stored in a block.
var (
	heightField = Field{Name: "height", Kind: Int, Min: 1, Max: 100_000}
	noteField   = Field{Name: "note", Kind: Text, Max: 90}
)

// Ledger is the playground of the proof-of-work ledger. Package ledgerplay implements its
// controls.
var Ledger = &Lab{
	ID:        "ledger",
	Speed:     2,
	Delay:     100 * time.Millisecond,
	TimeLimit: time.Hour,
	Controls: []Control{
		// Pay one of the user's coins to a shop.
		{Op: "pay", Target: World, Fields: []Field{
			{Name: "coin", Kind: Int, Min: 1, Max: 5, Default: 1},
			{Name: "shop", Kind: Choice, Options: []string{"alice", "bob"}, Default: "alice"},
		}},
		// Mine under many identities, to see that a Sybil attack gains nothing.
		{Op: "identities", Target: World, Fields: []Field{
			{Name: "count", Kind: Choice, Options: []string{"1", "1000"}, Default: "1000"},
		}},

		// Show charts of Bitcoin's difficulty adjustment and block reward.
		{Op: "retargeting", Target: World, IsQuery: true, Fields: []Field{
			{Name: "percent", Kind: Int, Min: 1, Max: 10_000, Default: 800},
		}},
		{Op: "halving", Target: World, IsQuery: true},

		// Make a private copy of the chain, and tamper with a block's note or payment.
		{Op: "copy", Target: World},
		{Op: "edit", Target: World, Fields: []Field{heightField, noteField}},
		{Op: "amend", Target: World, Fields: []Field{
			heightField,
			{Name: "amount", Kind: Int, Min: 1, Max: 50, Default: 1},
		}},
		{Op: "preview", Target: World, IsQuery: true, Fields: []Field{
			heightField,
			noteField,
			{Name: "amount", Kind: Int, Max: 50, Default: 0},
		}},

		// Redo a block's proof of work, by trying one nonce or by searching for a valid one.
		{Op: "try", Target: World, Fields: []Field{
			heightField,
			{Name: "nonce", Kind: Int, Max: 999_999},
		}},
		{Op: "search", Target: World, Fields: []Field{heightField}},

		// Shorten or extend the private chain, and offer it to the other nodes.
		{Op: "truncate", Target: World, Fields: []Field{heightField}},
		{Op: "add", Target: World},
		{Op: "mine", Target: World, Fields: []Field{
			{Name: "blocks", Kind: Int, Min: 1, Max: 10, Default: 1},
		}},
		{Op: "publish", Target: World},
	},
	Setups: []Setup{
		{ID: "free", StartTime: 2 * time.Second, DisabledOps: []string{"amend"}},
		{
			ID: "zeros", // the introduction, in which a valid hash starts with two zeros
			// With this seed, other miners find the next two blocks before the user does.
			Seed:      8,
			StartTime: 2 * time.Second,
		},
		{
			ID:          "double-spend",
			StartTime:   2 * time.Second,
			DisabledOps: []string{"amend"},
			HasGoal:     true,
			NumHints:    3,
		},
		{
			ID:           "most-work",
			StartTime:    2 * time.Second,
			DisabledOps:  []string{"pay", "identities", "amend"},
			Mutant:       "pow/powtest/mutants/chain/height-instead-of-work.patch",
			TargetChecks: []string{"the tip moves to more work, and to nothing else"},
			NumHints:     3,
		},
	},
}
