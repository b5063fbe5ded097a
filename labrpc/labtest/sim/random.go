package sim

import (
	"math/bits"
	"math/rand/v2"
	"time"
)

// LogUniform draws a duration between two positive bounds, with each order of magnitude equally
// likely. It uses only integers, since the last bit of [math.Pow] depends on the processor.
func LogUniform(r *rand.Rand, lower, upper time.Duration) time.Duration {
	// Each random bit chooses one half of what remains of the range, on a logarithmic scale.
	const precision = 53 // the number of random bits, as in the mantissa of a float64
	choices := r.Uint64N(1 << precision)
	for bit := precision - 1; bit >= 0 && lower != upper; bit-- {
		if middle := geometricMean(lower, upper); choices>>bit&1 == 1 {
			lower = middle
		} else {
			upper = middle
		}
	}
	return lower
}

// geometricMean returns the square root of a·b, rounded down, by Newton's method.
func geometricMean(a, b time.Duration) time.Duration {
	high, low := bits.Mul64(uint64(a), uint64(b))
	for root := uint64(max(a, b)); ; {
		quotient, _ := bits.Div64(high, low, root)
		if quotient >= root {
			return time.Duration(root)
		}
		root = (root + quotient) / 2
	}
}
