package quote

import (
	"slices"
	"strings"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
)

// requestRule explains a request that is wrong, or that is sent too often. It begins at the line
// that sent the request or, if the check names a field, at the line that filled in that field. If
// a deposed leader sends AppendEntries with its new term, for example:
//
//	raft/0 sent AppendEntries:
//	  args.Term = rf.term
//	  peer.Call("Raft.AppendEntries", &args, &reply)
//	  rf.term = reply.Term       // last write to term, in stepDown
var requestRule = rule{
	name: "request",
	applies: func(q *quoter) bool {
		checksRequestCount := q.Act.Request
		isTooFrequent := checksRequestCount && q.Kind != contract.Liveness
		return !q.OnlyWaits && (q.SentRequest != nil || isTooFrequent)
	},
	quote:   (*quoter).quoteRequest,
	isFinal: true,
}

// quoteRequest implements [requestRule].
func (q *quoter) quoteRequest() {
	request := q.SentRequest
	if request == nil {
		request = q.mostFrequentRequest()
	}
	if request != nil {
		q.quoteFindings(q.withFieldWrites(q.explainRequest(request)))
	}
}

// mostFrequentRequest finds the RPC method that was called most often within recentSpan of the
// failure, and returns the last request to that method. It returns nil if there were no calls.
func (q *quoter) mostFrequentRequest() *labrpc.Event {
	var request *labrpc.Event
	count := map[string]int{}
	for _, c := range q.calls {
		if q.At-q.steps[c.deliveredIndex].At >= recentSpan {
			continue
		}
		count[c.Method]++
		if request == nil || count[c.Method] >= count[request.Method] {
			request = c.Event
		}
	}
	return request
}

// explainRequest returns a finding for the line that sent a request. The finding is empty if
// several lines may have sent it.
func (j *journal) explainRequest(request *labrpc.Event) finding {
	sent, ok := j.indexOfSent(request)
	if !ok {
		return finding{}
	}
	method := shortMethod(request.Method)
	heading := contract.Say("%s sent %s", request.From, method)
	var candidate finding
	isAmbiguous := false
	from, _ := j.indexRangeAt(j.steps[sent].At)
	for s := range j.between(from, sent) {
		if s.node() != request.From || !s.maySend(request.Method) {
			continue
		}
		f := finding{step: s, end: s, heading: heading}
		if site := j.callSite(j.entryOf(s)); s.Helper && site.exists() {
			f.step = site // s is in a wrapper, whose caller built the request
		}
		// A line that names the method, as in call("Raft.AppendEntries", ...), is the sender.
		namesMethod := s.opName() == request.Method || strings.Contains(f.Code, method+`"`)
		if namesMethod {
			return f
		}
		if !candidate.exists() {
			candidate = f
		} else if !candidate.sameLine(f.step) {
			isAmbiguous = true
		}
	}
	if isAmbiguous {
		return finding{}
	}
	return candidate
}

// indexOfSent returns the journal index of the event at which request was sent. request.N is the
// call's sequence number, or 0 if the number is unknown. In that case, indexOfSent uses the last
// request with the same sender and method.
func (j *journal) indexOfSent(request *labrpc.Event) (index int, ok bool) {
	for i, s := range slices.Backward(j.steps) {
		e := s.Message
		if e == nil || e.Kind != labrpc.Sent {
			continue
		}
		isSameMethod := e.From == request.From && e.Method == request.Method
		isSameCall := e.To == request.To && e.N == request.N
		if isSameMethod && (isSameCall || request.N == 0) {
			return i, true
		}
	}
	return 0, false
}
