package quote

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
)

// This file finds the RPC that best shows why a run makes no progress.

// An exchange stands for all calls on one link that had the same request and the same reply.
type exchange struct {
	*call                    // the latest of the calls
	count      int           // the number of calls, as far back as the journal goes
	firstAt    time.Duration // when the first call arrived
	isRepeated bool          // whether at least minRepeats calls spanned at least stuckThreshold
}

// minRepeats is the smallest number of identical calls for which an exchange counts as repeated.
const minRepeats = 3

// A link identifies a sender, a receiver and an RPC method.
type link struct{ from, to, method string }

func linkOf(c *call) link { return link{from: c.From, to: c.To, method: c.Method} }

// An exchangeKey identifies an exchange by the hashes of its messages.
type exchangeKey struct {
	link
	requestSum, replySum uint64
}

// stuckExchange returns the most suspicious exchange, or nil. It prefers one that is repeated,
// then one that hangs, then the latest. It ignores calls that are routine, such as heartbeats, or
// that returned more than recentSpan ago.
func (q *quoter) stuckExchange() *exchange {
	candidates := slices.DeleteFunc(q.findExchanges(), func(e *exchange) bool {
		isOld := e.reply != nil && q.At-q.steps[e.returnedIndex].At >= recentSpan
		return isOld || q.isRoutine(e.call)
	})
	if len(candidates) == 0 {
		return nil
	}
	return slices.MinFunc(candidates, func(a, b *exchange) int {
		return cmp.Or(
			trueFirst(a.isRepeated, b.isRepeated),
			trueFirst(a.reply == nil, b.reply == nil),
			cmp.Compare(b.deliveredIndex, a.deliveredIndex))
	})
}

// findExchanges groups the server's calls into exchanges. It returns all repeated exchanges. For
// each link, it also returns the exchange of the last call that either completed or is hanging. An
// exchange may appear twice.
func (q *quoter) findExchanges() []*exchange {
	lastOnLink := map[link]*exchange{}
	byKey := map[exchangeKey]*exchange{}
	for _, c := range q.calls {
		hasSteps := c.handler.exists() || c.caller.exists()
		involvesServer := q.Server == "" || c.To == q.Server || c.From == q.Server
		if !hasSteps || c.OneWay || !involvesServer {
			continue
		}
		if q.isHanging(c) {
			lastOnLink[linkOf(c)] = &exchange{call: c}
		}
		// Skip a call whose reply never reached the caller.
		if c.returnedIndex == 0 || c.reply == nil {
			continue
		}
		key := exchangeKey{link: linkOf(c), requestSum: c.Sum, replySum: c.reply.Sum}
		at := q.steps[c.deliveredIndex].At
		e := byKey[key]
		if e == nil {
			e = &exchange{firstAt: at}
			byKey[key] = e
		}
		e.call = c
		e.count++
		e.isRepeated = e.count >= minRepeats && at-e.firstAt >= stuckThreshold
		lastOnLink[key.link] = e
	}

	exchanges := slices.Collect(maps.Values(lastOnLink))
	for _, e := range byKey {
		if e.isRepeated {
			exchanges = append(exchanges, e)
		}
	}
	return exchanges
}

// explainExchange returns two findings: the caller's and the handler's part in an exchange. The
// caller comes first if it is known, because the repetition ends only when the caller changes its
// request.
func (q *quoter) explainExchange(e *exchange) []finding {
	sides := []finding{q.explainReaction(e.call), q.explainHandler(e.call)}
	if !sides[0].exists() {
		slices.Reverse(sides)
	}
	if e.isRepeated {
		summary := contract.Say(
			"%s has got the same reply from %s to the same %s at least %d times.",
			e.From, e.To, shortMethod(e.Method), e.count)
		sides[0].heading = contract.Join("\n", summary, sides[0].heading)
	}
	return sides
}
