package labrpc

import "time"

// A question is asked about one copy of a message. The answer is a number that depends only on the
// seed, the call's link, the call's number on it, the copy and the question. Add new questions at
// the end: the values determine the history of every recorded seed.
type question uint64

const (
	askDropRequest      question = iota + 1 // is the request lost?
	askDropReply                            // is the reply lost?
	askDuplicateRequest                     // does the request arrive twice?
	askDuplicateReply
	askDelayRequest // how long does the request take? (uses two numbers: this one and the next)
	askDelayRequest2
	askDelayReply
	askDelayReply2
	askReorderRequest // is the request held back?
	askReorderReply
	askReorderRequestBy // for how long? (two numbers)
	askReorderRequestBy2
	askReorderReplyBy
	askReorderReplyBy2
	askTimeout            // when does the caller give up on a lost call?
	askCourseDelay        // Reliable(false): how long does the request take?
	askCourseDropRequest  // Reliable(false): is the request lost?
	askCourseDropReply    // Reliable(false): is the reply lost?
	askCourseReorder      // LongReordering: is the reply held back?
	askCourseReorderBound // LongReordering: for how long at most?
	askCourseReorderBy    // LongReordering: for how long?
)

// keyOf returns the key of the link from→to in a network with the given seed.
func keyOf(seed int64, from, to string) uint64 {
	h := mix(uint64(seed) + golden)
	for _, s := range [2]string{from, to} {
		h = mix(h ^ uint64(len(s))) // so that ("ab", "c") and ("a", "bc") differ
		for i := range len(s) {
			h = (h ^ uint64(s[i])) * fnvPrime
		}
	}
	return mix(h)
}

// A fate answers the questions about one call.
type fate uint64

// fateOf returns the fate of call number n on the link with the given key.
func fateOf(key, n uint64) fate { return fate(mix(key + n*golden)) }

// bits answers q about a copy of the message with 64 uniformly distributed bits.
func (f fate) bits(q question, copy int) uint64 {
	return mix(uint64(f) ^ mix(uint64(q)<<32+uint64(copy)+golden))
}

// unit answers q with a number in [0, 1).
func (f fate) unit(q question, copy int) float64 {
	return float64(f.bits(q, copy)>>11) * 0x1p-53
}

// ask returns the one of two questions that is about m.
func (m *message) ask(ofRequest, ofReply question) question {
	if m.isReply {
		return ofReply
	}
	return ofRequest
}

// chance answers a question about m with yes with probability p. It costs nothing if p is 0.
func (m *message) chance(ofRequest, ofReply question, p float64) bool {
	return p > 0 && m.call.fate.unit(m.ask(ofRequest, ofReply), m.copy) < p
}

// sample draws from d, using the answers to a question about m and to the question after it.
func (m *message) sample(ofRequest, ofReply question, d Dist) time.Duration {
	if d.IsZero() {
		return 0
	}
	f, q := m.call.fate, m.ask(ofRequest, ofReply)
	return d.Sample(f.unit(q, m.copy), f.unit(q+1, m.copy))
}

// timeout returns how long c takes to fail, a random time up to the limit.
func (c *call) timeout(limit time.Duration) time.Duration {
	return time.Duration(c.fate.unit(askTimeout, 0) * float64(limit))
}

const (
	golden   = 0x9e3779b97f4a7c15 // 2^64 / the golden ratio, the increment of splitmix64
	fnvPrime = 0x100000001b3
)

// mix is the finalizer of splitmix64: each bit of the result depends on each bit of x.
func mix(x uint64) uint64 {
	x ^= x >> 30
	x *= 0xbf58476d1ce4e5b9
	x ^= x >> 27
	x *= 0x94d049bb133111eb
	x ^= x >> 31
	return x
}
