package shardtest

import (
	"6.5840/versiontest"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
)

// The parts that a scenario declares if a controller finishes the change of another, or if several
// make changes at once.
var (
	aboutRecovery = []contract.Part{"recovery"}
	aboutRivals   = []contract.Part{"rivals"}
)

// stages has what each part of the assignment adds.
var stages = []labtest.Stage{
	{Name: "5A", Can: []labtest.Ability{Frees},
		Adds: []contract.Part{contract.Persistence, contract.Snapshots, versiontest.Retries}},
	{Name: "5B", Adds: aboutRecovery, Can: []labtest.Ability{Retires}},
	{Name: "5C", Adds: aboutRivals},
}
