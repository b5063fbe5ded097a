package labrpc

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// A Dist is a probability distribution of durations. The zero Dist always yields 0. To compare
// two, compare their strings. In JSON, a Dist is a string in the format of [Dist.String].
type Dist struct {
	kind        distKind
	a, b        time.Duration
	short, long *Dist
	pLong       float64
}

type distKind uint8

const (
	none distKind = iota
	constant
	uniform
	exponential
	bimodal
)

// Constant always yields d.
func Constant(d time.Duration) Dist { return Dist{kind: constant, a: max(d, 0)} }

// Uniform returns the uniform distribution over [lo, hi).
func Uniform(lo, hi time.Duration) Dist {
	lo = max(lo, 0)
	return Dist{kind: uniform, a: lo, b: max(lo, hi)}
}

// Exponential returns the exponential distribution, which has a long tail: a duration exceeds k
// times the mean with probability e^-k.
func Exponential(mean time.Duration) Dist { return Dist{kind: exponential, a: max(mean, 0)} }

// Bimodal draws from long with probability pLong and from short otherwise, as in a network in
// which a few messages are slow.
func Bimodal(short, long Dist, pLong float64) Dist {
	return Dist{kind: bimodal, short: &short, long: &long, pLong: min(max(pLong, 0), 1)}
}

// IsZero reports whether d is the zero Dist.
func (d Dist) IsZero() bool { return d.kind == none }

// Sample draws from d, given two uniform random numbers in [0, 1). The result is never negative.
func (d Dist) Sample(u1, u2 float64) time.Duration {
	switch d.kind {
	case constant:
		return d.a
	case uniform:
		return d.a + time.Duration(u2*float64(d.b-d.a))
	case exponential:
		return toDuration(-float64(d.a) * ln(1-u2))
	case bimodal:
		// given the choice, u1 is uniform in a smaller interval and can be scaled up again
		if u1 < d.pLong {
			return d.long.Sample(u1/d.pLong, u2)
		}
		return d.short.Sample((u1-d.pLong)/(1-d.pLong), u2)
	}
	return 0
}

// ln returns the natural logarithm of x > 0. The last bit of [math.Log] depends on the
// architecture, but the history of a seed must not. Here, explicit conversions round each product
// before it is added, on every architecture.
func ln(x float64) float64 {
	m, e := math.Frexp(x) // x = m·2^e, 1/2 ≤ m < 1
	if m < math.Sqrt2/2 {
		m, e = 2*m, e-1
	}
	s := (m - 1) / (m + 1) // ln m = 2·artanh s = 2(s + s³/3 + s⁵/5 + …), and |s| < 0.172
	square := s * s
	sum := 0.0
	for k := 19; k > 0; k -= 2 {
		sum = float64(sum*square) + 1/float64(k)
	}
	return float64(float64(e)*math.Ln2) + float64(2*s*sum)
}

func toDuration(ns float64) time.Duration {
	if !(ns < math.MaxInt64/4) { // also NaN
		return math.MaxInt64 / 4
	}
	return time.Duration(ns)
}

// String formats d for [ParseDist]: "constant(5ms)", "uniform(1ms, 5ms)", "exponential(10ms)",
// "bimodal(uniform(1ms, 5ms), exponential(1s), 0.01)", or "none" for the zero Dist.
func (d Dist) String() string {
	switch d.kind {
	case constant:
		return fmt.Sprintf("constant(%v)", d.a)
	case uniform:
		return fmt.Sprintf("uniform(%v, %v)", d.a, d.b)
	case exponential:
		return fmt.Sprintf("exponential(%v)", d.a)
	case bimodal:
		return fmt.Sprintf("bimodal(%v, %v, %s)", d.short, d.long,
			strconv.FormatFloat(d.pLong, 'g', -1, 64))
	}
	return "none"
}

// MarshalText returns the result of [Dist.String].
func (d Dist) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText calls [ParseDist].
func (d *Dist) UnmarshalText(text []byte) (err error) {
	*d, err = ParseDist(string(text))
	return err
}

// ParseDist parses a distribution in the format of [Dist.String]. A duration such as "5ms" stands
// for a constant, and the empty string for the zero Dist.
func ParseDist(s string) (Dist, error) {
	p := distParser{rest: s}
	d, err := p.dist(0)
	if err == nil && p.skip() != "" {
		err = fmt.Errorf("unexpected %q at the end", p.rest)
	}
	if err != nil {
		return Dist{}, fmt.Errorf("labrpc: distribution %q: %w", s, err)
	}
	return d, nil
}

type distParser struct{ rest string }

// maxDistDepth limits the nesting of bimodal distributions.
const maxDistDepth = 20

func (p *distParser) dist(depth int) (Dist, error) {
	if depth > maxDistDepth {
		return Dist{}, fmt.Errorf("nested too deeply")
	}
	name := p.word()
	switch name {
	case "", "none":
		return Dist{}, nil
	case "constant", "exponential":
		args, err := p.durations(1)
		if err != nil {
			return Dist{}, err
		}
		if name == "constant" {
			return Constant(args[0]), nil
		}
		return Exponential(args[0]), nil
	case "uniform":
		args, err := p.durations(2)
		if err != nil {
			return Dist{}, err
		}
		if args[1] < args[0] {
			return Dist{}, fmt.Errorf("uniform: upper bound %[2]v is below lower bound %[1]v",
				args[0], args[1])
		}
		return Uniform(args[0], args[1]), nil
	case "bimodal":
		return p.bimodal(depth)
	}
	d, err := duration(name)
	return Constant(d), err
}

func (p *distParser) bimodal(depth int) (d Dist, err error) {
	var short, long Dist
	for i, part := range []*Dist{&short, &long} {
		if err := p.expect("(,"[i : i+1]); err != nil {
			return d, err
		}
		if *part, err = p.dist(depth + 1); err != nil {
			return d, err
		}
	}
	if err := p.expect(","); err != nil {
		return d, err
	}
	share, err := strconv.ParseFloat(p.word(), 64)
	if err != nil || !(share >= 0 && share <= 1) {
		return d, fmt.Errorf("bimodal: the last argument must be a number from 0 to 1")
	}
	return Bimodal(short, long, share), p.expect(")")
}

// durations parses a list of n durations in parentheses.
func (p *distParser) durations(n int) ([]time.Duration, error) {
	ds := make([]time.Duration, n)
	for i := range ds {
		sep := ","
		if i == 0 {
			sep = "("
		}
		if err := p.expect(sep); err != nil {
			return nil, err
		}
		var err error
		if ds[i], err = duration(p.word()); err != nil {
			return nil, err
		}
	}
	return ds, p.expect(")")
}

func duration(s string) (time.Duration, error) {
	d, err := time.ParseDuration(s)
	if err == nil && d < 0 {
		err = fmt.Errorf("negative duration %v", d)
	}
	return d, err
}

func (p *distParser) skip() string {
	p.rest = strings.TrimLeft(p.rest, " \t")
	return p.rest
}

// word consumes everything up to the next delimiter.
func (p *distParser) word() string {
	p.skip()
	end := strings.IndexAny(p.rest, "(), \t")
	if end < 0 {
		end = len(p.rest)
	}
	w := p.rest[:end]
	p.rest = p.rest[end:]
	return w
}

func (p *distParser) expect(token string) error {
	if rest, ok := strings.CutPrefix(p.skip(), token); ok {
		p.rest = rest
		return nil
	}
	return fmt.Errorf("expected %q before %q", token, p.rest)
}
