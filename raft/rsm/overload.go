package rsm

import "time"

// An overload begins when a request misses its deadline because of the requests in front of it. It
// lasts while requests are late, or while the server refuses more of them than it answers. Fewer
// refusals prove nothing: they may be the mistakes of tooSlowFor, and would never end.
type overload struct {
	patience time.Duration // the longest that a caller has waited in vain
	until    time.Time
	excess   int // refusals minus answers, since until was set
}

// missed records that a caller has waited for this long in vain.
func (o *overload) missed(patience time.Duration) {
	if !o.affects(patience) {
		o.patience = patience
	}
	o.prolong()
}

// answered records that a request was answered.
func (o *overload) answered() { o.excess-- }

// refused records that a request was refused because of its deadline.
func (o *overload) refused() {
	o.excess++
	if o.excess > 0 {
		o.prolong()
	}
}

// prolong lets the overload last until the same callers have had time to come again.
func (o *overload) prolong() {
	o.until, o.excess = time.Now().Add(2*o.patience), 0
}

// affects reports whether there is an overload for the callers that wait for this long.
func (o *overload) affects(patience time.Duration) bool {
	return patience <= o.patience && time.Now().Before(o.until)
}
