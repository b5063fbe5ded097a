package locktest

import (
	"6.5840/kvsrv1/rpc"
	kvtest "6.5840/kvtest1"
	"6.5840/versiontest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// shownPut is the Text of the events of a [shownClerk].
const shownPut = "put"

// A shownClerk tells readers what its puts have returned, which is all that a lock learns of them.
type shownClerk struct {
	kvtest.IKVClerk
	world  *sim.World
	client string
}

func (ck shownClerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	err := ck.IKVClerk.Put(key, value, version)
	if ck.world.Traced() {
		words := contract.Say("has put %.40q at version %d: %s", value, version, string(err))
		ck.world.Record(sim.Event{Kind: trace.Shown, Node: ck.client, Text: shownPut,
			State: words.String(), Words: &words})
	}
	return err
}

// storyteller tells of the puts, and of their requests that had no answer.
func storyteller() func(sim.Event) contract.Message {
	unanswered := versiontest.SayUnanswered()
	return func(e sim.Event) contract.Message {
		if e.Text == shownPut && e.Words != nil {
			return *e.Words
		}
		return unanswered(e)
	}
}
