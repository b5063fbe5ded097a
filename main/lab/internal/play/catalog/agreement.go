package catalog

import "time"

// lieControl returns the control that makes a node Byzantine. The user chooses a receiver and a
// strategy for all further messages to that receiver: one of the protocol-specific lies, "silence"
// to drop the messages, or "truth" to send them unchanged.
func lieControl(lies ...string) Control {
	return Control{Op: "tell", Target: Node, Fields: []Field{
		{Name: "to", Kind: OneNode},
		{Name: "says", Kind: Choice, Options: append(lies, "silence", "truth"), Default: lies[0]},
	}}
}

// Generals is the playground of the Byzantine generals. It offers no crashes or network faults,
// because the algorithms assume that the messages of loyal generals arrive in time.
var Generals = &Lab{
	ID:       "generals",
	Speed:    0.5,
	Delay:    600 * time.Millisecond,
	Controls: []Control{lieControl("retreat", "attack")},
	Setups: []Setup{
		{ID: "free", DisabledOps: builtInOps()},
		{ID: "signed", DisabledOps: builtInOps()},
		{
			ID:          "three",
			DisabledOps: builtInOps(),
			TargetChecks: []string{
				"IC1: loyal lieutenants obey the same order",
				"IC2: loyal lieutenants obey a loyal commander",
			},
			NumHints: 2,
		},
	},
}

// The client requests of the service that Paxos and PBFT replicate.
var (
	readControl  = Control{Op: "read", Target: Node, Fields: []Field{keyField}}
	writeControl = Control{Op: "write", Target: Node, Fields: []Field{keyField, valueField}}
)

// Paxos is the playground of Multi-Paxos, which does not tolerate any Byzantine replica.
var Paxos = &Lab{
	ID:       "paxos",
	Speed:    0.1,
	Delay:    15 * time.Millisecond,
	Controls: []Control{readControl, writeControl, lieControl("forged")},
	Setups: []Setup{
		{ID: "free", StartTime: time.Second},
		{
			ID:           "one-liar",
			StartTime:    time.Second,
			TargetChecks: []string{"correct replicas agree", "linearizability"},
			NumHints:     2,
		},
	},
}

// PBFT is the playground of Practical Byzantine Fault Tolerance. Its four replicas tolerate one
// Byzantine replica, but not two.
var PBFT = &Lab{
	ID:       "pbft",
	Speed:    0.05,
	Delay:    15 * time.Millisecond,
	Controls: []Control{readControl, writeControl, lieControl("null", "forged")},
	Setups: []Setup{
		{ID: "free", StartTime: time.Second},
		{
			ID:        "two-traitors",
			StartTime: time.Second,
			TargetChecks: []string{
				"one request prepares with a number in a view",
				"one request commits with a number, in all views",
				"linearizability",
			},
			NumHints: 3,
		},
	},
}
