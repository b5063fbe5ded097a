package peers

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// figures has a value for each round, by implementation.
type figures map[string][]float64

// table has a row for each implementation: its medians, and the median and range of our rate
// divided by its rate in the same round.
func table(clients int, rates, allocs, tails figures) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n%-22s %10s %10s %7s %20s %20s %20s\n", fmt.Sprint("clients=", clients),
		"commands/s", "allocs/cmd", "p99 µs",
		"ours ÷ this", "ours-start ÷ this", "ours-core ÷ this")
	rounds := 0
	for _, name := range slices.Sorted(maps.Keys(rates)) {
		rounds = len(rates[name])
		fmt.Fprintf(&b, "%-22s %10.0f %10.1f %7.0f %20s %20s %20s\n", name,
			median(rates[name]), median(allocs[name]), median(tails[name]),
			rates.ratio("ours", name), rates.ratio("ours-start", name),
			rates.ratio("ours-core", name))
	}
	fmt.Fprintf(&b, "Medians, with ranges in parentheses. Rounds: %d.\n", rounds)
	return b.String()
}

// ratio describes the figures of one implementation, if it has run, divided by those of another.
func (f figures) ratio(of, to string) string {
	var ratios []float64
	for round, value := range f[of] {
		ratios = append(ratios, value/f[to][round])
	}
	if ratios == nil {
		return "-"
	}
	return fmt.Sprintf("%.2f (%.2f to %.2f)", median(ratios), slices.Min(ratios),
		slices.Max(ratios))
}

func median(values []float64) float64 {
	sorted, n := slices.Sorted(slices.Values(values)), len(values)
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}

// The ratio of the median rates would be 1.
func TestTableTakesRatiosWithinRounds(t *testing.T) {
	got := table(64,
		figures{"ours": {100, 200, 400}, "other": {200, 400, 100}},
		figures{"ours": {3, 1, 2}, "other": {4, 5, 9}},
		figures{"ours": {10, 30, 20}, "other": {90, 50, 40}})
	const want = `
clients=64             commands/s allocs/cmd  p99 µs          ours ÷ this    ours-start ÷ this     ours-core ÷ this
other                         200        5.0      50  0.50 (0.50 to 4.00)                    -                    -
ours                          200        2.0      20  1.00 (1.00 to 1.00)                    -                    -
Medians, with ranges in parentheses. Rounds: 3.
`
	if got != want {
		t.Errorf("got:%swant:%s", got, want)
	}
}
