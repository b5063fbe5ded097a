package catalog

import "time"

// tell returns the control by which the user plays a traitor: from now on, a node tells another
// one a lie, nothing, or the truth.
func tell(lies ...string) Control {
	return Control{Op: "tell", On: Node, Fields: []Field{{Name: "to", Kind: OneNode},
		{Name: "says", Kind: Choice, Options: append(lies, "silence", "truth"), Default: lies[0]}}}
}

// onlyLies are all built-in controls. The generals' algorithms assume that what loyal generals
// send arrives in time.
var onlyLies = func() (ops []string) {
	for _, c := range BuiltIn {
		ops = append(ops, c.Op)
	}
	return ops
}()

// Generals is the playground of the Byzantine generals.
var Generals = &Lab{
	ID: "generals", Speed: 0.5, Delay: 600 * time.Millisecond,
	Controls: []Control{tell("retreat", "attack")},
	Setups: []Setup{
		{ID: "free", Without: onlyLies},
		{ID: "signed", Without: onlyLies},
		{ID: "three", Without: onlyLies, Hints: 2,
			Wins: []string{"IC1: loyal lieutenants obey the same order",
				"IC2: loyal lieutenants obey a loyal commander"}},
	},
}

var (
	read  = Control{Op: "read", On: Node, Fields: []Field{keyField}}
	write = Control{Op: "write", On: Node, Fields: []Field{keyField, valueField}}
)

// Paxos is the playground of multi-Paxos, which tolerates no liar.
var Paxos = &Lab{
	ID: "paxos", Speed: 0.1, Delay: 15 * time.Millisecond,
	Controls: []Control{read, write, tell("forged")},
	Setups: []Setup{
		{ID: "free", Begin: time.Second},
		{ID: "one-liar", Begin: time.Second, Wins: []string{"correct replicas agree",
			"linearizability"}, Hints: 2},
	},
}

// PBFT is the playground of PBFT.
var PBFT = &Lab{
	ID: "pbft", Speed: 0.05, Delay: 15 * time.Millisecond,
	Controls: []Control{read, write, tell("null", "forged")},
	Setups: []Setup{
		{ID: "free", Begin: time.Second},
		{ID: "two-traitors", Begin: time.Second, Hints: 3,
			Wins: []string{"one request prepares with a number in a view",
				"one request commits with a number, in all views", "linearizability"}},
	},
}
