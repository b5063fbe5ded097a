package evidence

import (
	"iter"
	"path"
	"sort"
	"strconv"
	"time"

	"6.824/labrpc/labtest/fault"
)

// A serverHistory holds the RPCs, states and crashes of one Raft server, as read from a trace.
// Events are identified by their index in the trace, and all lists are in event order.
//
// A test scenario can impersonate a server, under a name such as "client as raft/1". Such a client
// has its own history, without starts or states.
type serverHistory struct {
	*analysis
	name string

	incoming         []*rpc    // the requests that the server received, except pre-votes
	outgoing         []*rpc    // the requests that the server sent, except pre-votes
	arrivals         []arrival // the incoming requests, and the replies to the outgoing requests
	lastPreVoteEvent int       // when the server last sent a pre-vote, or noEvent

	states       []serverState // the server's state after each change of its fields
	latestFields object        // the current fields while the trace is being read

	starts, crashes []int      // the events at which the server started and crashed
	delays          []interval // when the simulator paused the server, or one of its goroutines
}

// An arrival is the event at which a request or its reply reaches a server.
type arrival struct {
	event int
	*rpc
}

// An interval is a closed interval of virtual time.
type interval struct{ start, end time.Duration }

func (s *serverHistory) String() string { return s.name }

// id returns the server's index among its peers, such as 2 for "raft/2".
func (s *serverHistory) id() int {
	id, _ := strconv.Atoi(path.Base(s.name)) // the suite ends each server's name with a number
	return id
}

// isMajority reports whether count servers are a majority of the cluster.
func (s *serverHistory) isMajority(count int) bool { return count > s.clusterSize/2 }

// epochAt returns the number of the server's starts and crashes up to and including an event. The
// server's first incarnation is epoch 1, the downtime after its first crash is epoch 2, and so on.
func (s *serverHistory) epochAt(event int) int {
	return sort.SearchInts(s.starts, event+1) + sort.SearchInts(s.crashes, event+1)
}

// isUndisturbed reports whether the server ran without a crash or a delay between two events. Only
// then can it be assumed to have processed the messages that it received.
func (s *serverHistory) isUndisturbed(from, to int) bool {
	if s.epochAt(from) != s.epochAt(to) {
		return false
	}
	for _, delay := range s.delays {
		if delay.start <= s.timeOf(to) && delay.end >= s.timeOf(from) {
			return false
		}
	}
	return true
}

// isUndisturbedAt reports whether the server was not being delayed at the time of an event.
func (s *serverHistory) isUndisturbedAt(event int) bool { return s.isUndisturbed(event, event) }

// stateBefore returns the server's state just before an event, or unknownState.
func (s *serverHistory) stateBefore(event int) serverState {
	next := sort.Search(len(s.states), func(i int) bool { return s.states[i].event >= event })
	// After firstSampledEvent, the trace no longer records every change of state.
	if next == 0 || event > s.firstSampledEvent {
		return unknownState
	}
	state := s.states[next-1]
	if s.epochAt(state.event) != s.epochAt(event-1) {
		return unknownState // the server crashed after that state was recorded
	}
	return state
}

// stateAfter returns the server's last state at the virtual time of an event, or unknownState. If
// the server crashes at that time, the result is its state before the crash.
func (s *serverHistory) stateAfter(event int) serverState {
	end := s.endOfInstant(event)
	for s.epochAt(end) != s.epochAt(event) {
		end--
	}
	return s.stateBefore(end + 1)
}

// statesAround returns the server's states before and after it handled a request. Both are
// unknownState if anything but that request may have changed the state meanwhile.
func (s *serverHistory) statesAround(call *rpc) (before, after serverState) {
	start := call.deliverEvent
	end := call.replyEvent
	if end == noEvent && fault.IsClient(call.from.name) {
		end = start // the scenario replays old requests as one-way messages, which have no reply
	}
	if end == noEvent {
		return unknownState, unknownState
	}

	isInstantaneous := s.timeOf(end) == s.timeOf(start) && s.isUndisturbed(start, end)
	isOnlyArrival := len(s.arrivalsBetween(start, s.endOfInstant(end))) <= 1
	if !isInstantaneous || !isOnlyArrival {
		return unknownState, unknownState
	}
	return s.stateBefore(start), s.stateAfter(end)
}

// stateChanges yields each pair of consecutive states between which the server was undisturbed.
func (s *serverHistory) stateChanges() iter.Seq2[serverState, serverState] {
	return func(yield func(before, after serverState) bool) {
		for i := 1; i < len(s.states); i++ {
			before, after := s.states[i-1], s.states[i]
			if s.isUndisturbed(before.event, after.event) && !yield(before, after) {
				return
			}
		}
	}
}

// arrivalsBetween returns the arrivals between two events, inclusive.
func (s *serverHistory) arrivalsBetween(from, to int) []arrival {
	if to < from {
		return nil
	}
	start := sort.Search(len(s.arrivals), func(i int) bool { return s.arrivals[i].event >= from })
	end := sort.Search(len(s.arrivals), func(i int) bool { return s.arrivals[i].event > to })
	return s.arrivals[start:end]
}

// isRequestFromLeader reports whether an arrival is a leader's request to this server.
func (s *serverHistory) isRequestFromLeader(msg arrival) bool {
	return msg.to == s && msg.isLeaderRequest()
}

// firstVoteRequests returns the server's first request of each term in which it was a candidate.
func (s *serverHistory) firstVoteRequests() []*rpc { return s.firstPerTerm((*rpc).isVoteRequest) }

// firstLeaderRequests returns the server's first request as the leader of each term that it led.
func (s *serverHistory) firstLeaderRequests() []*rpc {
	return s.firstPerTerm((*rpc).isLeaderRequest)
}

// firstPerTerm returns, for each term, the first outgoing request that matches.
func (s *serverHistory) firstPerTerm(matches func(*rpc) bool) []*rpc {
	var calls []*rpc
	seenTerms := map[int]bool{}
	for _, call := range s.outgoing {
		if matches(call) && !seenTerms[call.term] {
			seenTerms[call.term] = true
			calls = append(calls, call)
		}
	}
	return calls
}
