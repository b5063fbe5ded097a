package labtest

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// This file adds the clients' operations to a [story], the timeline in a failure report.

// An operationID identifies an operation of a client.
type operationID struct {
	client string
	number uint64
}

// A clientIndex tracks what each client is doing, and which lines of the story belong to which
// operation. All string keys are names of clients.
type clientIndex struct {
	pending     map[string]operationID        // the operation that awaits its answer
	repliers    map[string][]string           // the servers that replied to the pending operation
	queued      map[string][]contract.Message // replayed requests that have yet to begin
	requestLine map[string]int                // the index of the latest replayed request's line

	// operationLines has the indexes of the lines with each operation's call, its latest failed
	// attempts and its answer.
	operationLines map[operationID][]int
}

// maxAttemptLines is the number of lost or refused attempts that are remembered per operation.
const maxAttemptLines = 2

func newClientIndex() clientIndex {
	return clientIndex{
		pending:        map[string]operationID{},
		repliers:       map[string][]string{},
		queued:         map[string][]contract.Message{},
		requestLine:    map[string]int{},
		operationLines: map[operationID][]int{},
	}
}

// addReplayedRequest adds a request that comes from a saved case. If the client is busy, the line
// is postponed until the client begins the request.
func (s *story) addReplayedRequest(e sim.Event) {
	text := contract.Say("is asked: %s", e.Text)
	if fault.IsClient(e.Node) {
		text = contract.Say("asks: %s", e.Text)
	}
	if _, busy := s.clients.pending[e.Node]; busy {
		s.clients.queued[e.Node] = append(s.clients.queued[e.Node], text)
		return
	}
	s.clients.requestLine[e.Node] = len(s.lines)
	s.addLine(eventLine(e, text))
}

// addCall adds the beginning of an operation.
func (s *story) addCall(e sim.Event) {
	s.clients.pending[e.Node] = operationID{client: e.Node, number: e.N}

	var line trace.Told // stays empty if addReplayedRequest has added the line already
	queue := s.clients.queued[e.Node]
	if !s.replayed {
		line = minorLine(e, contract.Say("calls %+v", e.State))
	} else if len(queue) > 0 {
		line = eventLine(e, queue[0])
		s.clients.queued[e.Node] = queue[1:]
	}
	s.addOperationLine(e, line)
}

// addAnswer adds the end of an operation.
func (s *story) addAnswer(e sim.Event) {
	line := eventLine(e, describeAnswer(e, s.clients.repliers[e.Node]))
	line.Minor = !s.replayed
	s.addOperationLine(e, line)

	delete(s.clients.pending, e.Node)
	delete(s.clients.repliers, e.Node)
}

// describeAnswer says how an operation has ended. It names the server if only one has replied.
func describeAnswer(e sim.Event, repliers []string) contract.Message {
	var text contract.Message
	switch {
	case e.State == linear.Unknown{}:
		return contract.Say("gives up without an answer")
	case e.State != nil:
		text = contract.Say("is answered %+v", e.State)
	case e.Words != nil:
		text = *e.Words
	default:
		text = contract.Say("is answered")
	}
	if len(repliers) == 1 {
		return contract.Say("%s (by %s)", text, repliers[0])
	}
	return text
}

// addOperationLine adds line, and records that it belongs to the operation of e. If line is empty,
// the line of the client's latest replayed request is recorded instead.
func (s *story) addOperationLine(e sim.Event, line trace.Told) {
	op := operationID{client: e.Node, number: e.N}
	indexes := s.clients.operationLines
	if line.Text != "" {
		indexes[op] = append(indexes[op], len(s.lines))
		s.addLine(line)
	} else if i, ok := s.clients.requestLine[e.Node]; ok {
		indexes[op] = append(indexes[op], i)
	}
}

// addNarration adds the suite's description of e, if it has one. At a client with a pending
// operation, the line counts as a failed attempt of that operation.
func (s *story) addNarration(e sim.Event) {
	line := minorLine(e, s.narrate(e))
	if line.Text == "" {
		return
	}
	if op, busy := s.clients.pending[e.Node]; busy {
		indexes := s.clients.operationLines[op]
		if len(indexes) > maxAttemptLines {
			indexes = slices.Delete(indexes, 1, 2) // Keep the call, and drop the oldest attempt.
		}
		s.clients.operationLines[op] = append(indexes, len(s.lines))
	}
	s.addLine(line)
}

// recordReplier records which server has replied to a busy client. It does nothing if the suite's
// storyteller or a saved case describes the client's requests.
func (s *story) recordReplier(e sim.Event) {
	if s.tell != nil || s.replayed {
		return
	}
	_, busy := s.clients.pending[e.Node]
	repliers := s.clients.repliers[e.Node]
	if busy && !slices.Contains(repliers, e.To) {
		s.clients.repliers[e.Node] = append(repliers, e.To)
	}
}

// markOperation highlights the lines of op. Call it before inserting lines into the story, since
// an insertion invalidates the recorded indexes.
func (s *story) markOperation(op *linear.Operation) {
	id := operationID{client: linear.ClientName(op.Client), number: op.N}
	for _, i := range s.clients.operationLines[id] {
		s.lines[i].Blamed = true
	}
}
