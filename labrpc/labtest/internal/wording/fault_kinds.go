package wording

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
)

// These kinds describe what a scenario's hook does to the messages that it selects. They occur
// only in traces, and their Site is the method of the RPC.
const (
	HookDrops      = "hook-drops"
	HookDelays     = "hook-delays"
	HookDuplicates = "hook-duplicates"
)

// faultKinds has the wording of each kind of fault. A sentence should fit into one row of a story.
// It leaves out a number that only selects a random choice, such as the bit that flips. A fault
// that a scenario causes itself may have no fields but Kind and Nodes.
var faultKinds = map[string]func(f *fault.Fault) FaultText{
	fault.KindPartition: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("partition"),
			Start: partition(f.Groups),
			End:   contract.Say("the partition heals"),
		}
	},
	fault.KindCut: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("one-way cut"),
			Start: contract.Say("all messages%s are lost", route(f)),
			End:   contract.Say("messages%s get through again", route(f)),
		}
	},
	fault.KindIsolate: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("disconnected"),
			Start: about(f.Nodes, "%s is disconnected", "%s are disconnected"),
			End:   about(f.Nodes, "%s is reconnected", "%s are reconnected"),
		}
	},
	fault.KindClients: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("no clients"),
			Start: contract.Say("clients are cut off from %s", names(f.Nodes)),
			End:   contract.Say("clients can reach %s again", names(f.Nodes)),
		}
	},
	fault.KindHold: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("messages held"),
			Start: contract.Say("messages%s are held back", route(f)),
			End:   contract.Say("the held messages%s are released", route(f)),
		}
	},
	fault.KindLink: linkFault,
	fault.KindUnreliable: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("unreliable network"),
			Start: contract.Say("the network loses and delays some messages"),
			End:   contract.Say("the network is reliable again"),
		}
	},
	fault.KindLongReordering: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("late replies"),
			Start: contract.Say("most replies arrive late and out of order"),
			End:   contract.Say("replies arrive on time again"),
		}
	},
	fault.KindQuorum: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("healthy quorum"),
			Start: contract.Say("the faults end for %s, but not for the others", names(f.Nodes)),
			End:   contract.Say("the faults end for all servers"),
		}
	},
	fault.KindCrash: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("crash"),
			Start: withDataLoss(about(f.Nodes, "%s crashes", "%s crash"), f.Mode),
			End:   contract.Say("%s may restart", names(f.Nodes)),
		}
	},
	fault.KindRestart: func(f *fault.Fault) FaultText {
		reboots := about(f.Nodes, "%s crashes and restarts", "%s crash and restart")
		return FaultText{
			Label: contract.Say("restart"),
			Start: withDataLoss(reboots, f.Mode),
			End:   contract.Say("%s can run again", names(f.Nodes)),
		}
	},
	fault.KindPause: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("pause"),
			Start: about(f.Nodes, "%s is paused", "%s are paused"),
			End:   contract.Say("%s can run again", names(f.Nodes)),
		}
	},
	fault.KindSkew: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("clock skew"),
			Start: contract.Say("time on %s runs at %s of its normal speed",
				names(f.Nodes), percent(f.Pace)),
			End: contract.Say("the clock skew on %s ends", names(f.Nodes)),
		}
	},
	fault.KindSlowDisk: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("slow disk"),
			Start: slowDisk(f),
			End:   contract.Say("disk writes on %s are fast again", names(f.Nodes)),
		}
	},
	fault.KindHangDisk: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("hung disk"),
			Start: contract.Say("disk writes on %s hang", names(f.Nodes)),
			End:   contract.Say("disk writes on %s work again", names(f.Nodes)),
		}
	},
	fault.KindFailWrites: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("failing disk"),
			Start: failingWrites(f),
			End:   contract.Say("disk writes on %s work again", names(f.Nodes)),
		}
	},
	fault.KindCrashAtWrite: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("crash in a write"),
			Start: withDataLoss(crashInWrite(f), f.Mode),
			End:   contract.Say("disk writes no longer crash %s", names(f.Nodes)),
		}
	},
	fault.KindLie: func(f *fault.Fault) FaultText {
		liars := names(slices.Concat(f.From, f.Nodes)) // A scenario may note them as Nodes.
		return FaultText{
			Label: contract.Say("lies"),
			Start: contract.Say("messages from %s to %s may contain lies", liars, names(f.To)),
			End:   contract.Say("the lies of %s end", liars),
		}
	},
	fault.KindTwin: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("twin"),
			Start: contract.Say("a twin starts with the identity of %s", names(f.Nodes)),
			End:   contract.Say("the twin of %s stops", names(f.Nodes)),
		}
	},
	fault.KindWipe: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("empty disk"),
			Start: contract.Say("an operator restarts %s on an empty disk", names(f.Nodes)),
			End:   diskReturned(f),
		}
	},
	fault.KindBackup: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("backup"),
			Start: contract.Say("an operator makes a backup of %s", names(f.Nodes)),
			End:   contract.Say("the backup of %s is complete", names(f.Nodes)),
		}
	},
	fault.KindOldDisk: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("old backup"),
			Start: contract.Say("an operator restarts %s from an old backup", names(f.Nodes)),
			End:   diskReturned(f),
		}
	},
	fault.KindRot: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("flipped bit"),
			Start: contract.Say("a bit flips on the disk of %s during a restart", names(f.Nodes)),
			End:   diskReturned(f),
		}
	},
	fault.KindWrongDisk: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("wrong disk"),
			Start: contract.Say("an operator restarts %s on a copy of %s's disk",
				names(f.Nodes), names(f.From)),
			End: contract.Say("an operator restarts %s on the right disk", names(f.Nodes)),
		}
	},
	fault.KindWrongPeers: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("wrong peers"),
			Start: contract.Say("an operator restarts %s with the wrong peers: %s",
				names(f.Nodes), names(f.To)),
			End: contract.Say("an operator restarts %s with the right peers", names(f.Nodes)),
		}
	},
	fault.KindMisroute: func(f *fault.Fault) FaultText {
		intended := direction(f.From, f.To)
		return FaultText{
			Label: contract.Say("wrong address"),
			Start: contract.Say("messages%s reach %s instead", intended, names(f.Nodes)),
			End:   contract.Say("messages%s reach the right server again", intended),
		}
	},
	fault.Stall: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("delayed goroutine"),
			Start: contract.Say("a goroutine of %s is delayed at %s", names(f.Nodes), f.Site),
			End:   contract.Say("the delayed goroutine of %s continues", names(f.Nodes)),
		}
	},
	fault.Stalls: func(f *fault.Fault) FaultText {
		return FaultText{
			Label: contract.Say("delayed goroutines"),
			Start: randomStalls(f),
			End:   contract.Say("goroutines are no longer delayed"),
		}
	},
	HookDrops: func(f *fault.Fault) FaultText {
		return hookFault(f, contract.Say("message loss"), contract.Say("dropped"))
	},
	HookDelays: func(f *fault.Fault) FaultText {
		return hookFault(f, contract.Say("delays"), contract.Say("held back"))
	},
	HookDuplicates: func(f *fault.Fault) FaultText {
		return hookFault(f, contract.Say("duplicates"), contract.Say("delivered twice"))
	},
}

// hookFault describes a hook that has the given outcome for some messages of one RPC.
func hookFault(f *fault.Fault, label, outcome contract.Message) FaultText {
	selected := contract.Say("selected messages of %s", f.Site)
	effect := linkEffect{label: label, traffic: selected, outcome: outcome}
	return effect.describe(contract.Message{})
}

// partition describes a split of the network into groups.
func partition(groups [][]string) contract.Message {
	if len(groups) == 0 {
		return contract.Say("the network is partitioned")
	}
	var sides []contract.Message
	for _, group := range groups {
		sides = append(sides, contract.Say("{%s}", contract.Join(", ", eachName(group)...)))
	}
	return contract.Say("the network splits into %s", list(sides))
}

// withDataLoss adds to the description of a crash what happens to writes that were not synced.
func withDataLoss(crash contract.Message, mode disk.CrashMode) contract.Message {
	switch mode {
	case disk.Lose:
		return contract.Say("%s, losing unsynced writes", crash)
	case disk.Torn:
		return contract.Say("%s, losing some unsynced bytes", crash)
	case disk.Zeros:
		return contract.Say("%s, and unsynced bytes turn to zeros", crash)
	}
	return crash
}

func crashInWrite(f *fault.Fault) contract.Message {
	if f.N > 1 {
		return contract.Say("%s will crash %d disk writes from now", names(f.Nodes), f.N)
	}
	return contract.Say("%s will crash during a disk write", names(f.Nodes))
}

func failingWrites(f *fault.Fault) contract.Message {
	switch {
	case f.N == 1:
		return contract.Say("the next disk write on %s fails", names(f.Nodes))
	case f.N > 1:
		return contract.Say("the next %d disk writes on %s fail", f.N, names(f.Nodes))
	case f.N == 0: // The number is unknown.
		return contract.Say("disk writes on %s fail", names(f.Nodes))
	}
	return contract.Say("all disk writes on %s fail", names(f.Nodes))
}

func slowDisk(f *fault.Fault) contract.Message {
	var latency, rate contract.Message
	if !f.Latency.IsZero() {
		latency = distribution(f.Latency)
	}
	if f.Rate > 0 {
		rate = contract.Verbatim(bytesPerSecond(f.Rate))
	}
	isSlow := contract.Say("disk writes on %s are slow", names(f.Nodes))
	return contract.Join(": ", isSlow, contract.Join(", ", latency, rate))
}

// diskReturned describes the end of a fault that has damaged a disk.
func diskReturned(f *fault.Fault) contract.Message {
	return contract.Say("the disk of %s is restored, unless it was written to", names(f.Nodes))
}

func randomStalls(f *fault.Fault) contract.Message {
	who := contract.Say("goroutines")
	if len(f.Nodes) > 0 {
		who = contract.Say("goroutines of %s", names(f.Nodes))
	}
	if f.Site != "" {
		who = contract.Say("%s in the code at %s", who, f.Site)
	}
	return contract.Say("%s are delayed by up to %s, at 1 in %d steps", who, Rounded(f.Longest),
		f.N)
}
