package machinecheck

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

var checks = sim.NewCheckSet()

// The checks that a [Mistake] can name.
var (
	PureDraw = checks.Add(sim.Check{
		Name: "draw depends only on its argument",
		Kind: contract.Setup,
	})
	Encodable = checks.Add(sim.Check{
		Name: "operations and results can be encoded",
		Kind: contract.Safety,
	})
	NoFailure = checks.Add(sim.Check{
		Name: "the machine's methods succeed",
		Kind: contract.Safety,
	})
	Deterministic = checks.Add(sim.Check{
		Name: "the machine is deterministic",
		Kind: contract.Safety,
	})
	OnlyApplyWrites = checks.Add(sim.Check{
		Name: "only Apply changes the state",
		Kind: contract.Safety,
	})
	StableResult = checks.Add(sim.Check{
		Name: "a result does not change",
		Kind: contract.Safety,
	})
	WholeSnapshot = checks.Add(sim.Check{
		Name: "a snapshot has the whole state",
		Kind: contract.Safety,
	})
	RestoreReplaces = checks.Add(sim.Check{
		Name: "Restore replaces the state",
		Kind: contract.Safety,
	})
	StableCapture = checks.Add(sim.Check{
		Name: "a captured state does not change",
		Kind: contract.Safety,
	})
	InvariantsHold = checks.Add(sim.Check{
		Name: "the machine's invariants hold",
		Kind: contract.Safety,
	})
	ReplicasAgree = checks.Add(sim.Check{
		Name: "replicas answer like one machine",
		Kind: contract.Safety,
	})
)
