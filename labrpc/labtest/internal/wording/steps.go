package wording

import (
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// Step describes an event of the network or of a disk, as in "raft/1 receives RequestVote from
// raft/0". It returns the zero message for any other event.
func Step(e trace.Event) contract.Message {
	node, server := Name(e.Node), Name(e.To)
	method := e.Method[strings.LastIndex(e.Method, ".")+1:]
	switch e.Kind {
	case trace.KindSent:
		return contract.Say("%s sends %s to %s", node, method, server)
	case trace.KindDelivered:
		return contract.Say("%s receives %s from %s", server, method, node)
	case trace.KindReplied:
		return contract.Say("%s replies to %s from %s", server, method, node)
	case trace.KindReturned:
		return contract.Say("%s receives %s's reply to %s", node, server, method)
	case trace.KindDropped:
		return contract.Say("%s's %s to %s is lost", node, method, server)
	case trace.KindReplyDropped:
		return contract.Say("%s's reply to %s from %s is lost", server, method, node)
	case trace.KindIgnored:
		return contract.Say("%s's reply to %s reaches %s too late", server, method, node)
	case trace.KindFailed:
		return contract.Say("%s's %s to %s fails", node, method, server)
	case trace.KindTampered, trace.KindDuplicated, trace.KindHeld:
		return contract.Say("the network interferes with %s from %s to %s", method, node, server)
	case trace.KindAppend, trace.KindReplace:
		return contract.Say("%s writes to its disk", node)
	case trace.KindSync:
		return contract.Say("%s syncs its disk", node)
	case trace.KindStart:
		return contract.Say("%s starts", node)
	}
	return contract.Message{}
}
