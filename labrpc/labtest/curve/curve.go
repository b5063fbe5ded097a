// Package curve shows the figures of a sweep, in which each seed has run with several values of
// one setting: as a table, as CSV, and as a page with curves. This package is not a stable API.
package curve

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"6.824/labrpc/labtest/contract"
)

// A Sweep has the figures of one or more implementations under the same settings.
type Sweep struct {
	Variable string // the setting, with an X in place of its values
	Series   []Series
	Words    contract.Translation // for the table and the page; nil means English
}

// A Series has the runs of one implementation.
type Series struct {
	Name    string
	Samples []contract.Sample
}

// A column is one figure.
type column struct {
	name  string           // in CSV
	title contract.Message // with its unit
	of    func(contract.Sample) (value float64, known bool)
}

// A spread sums up a figure over the runs with one value.
type spread struct {
	runs              int // that have the figure; the rest is unset if there are none
	median, low, high float64
}

// values returns the values of the setting, in the user's order.
func (s Sweep) values() (values []string) {
	byPoint := map[int]string{}
	for _, sample := range s.samples() {
		byPoint[sample.Point] = sample.Value
	}
	for _, point := range slices.Sorted(maps.Keys(byPoint)) {
		values = append(values, byPoint[point])
	}
	return values
}

// samples returns those of all series.
func (s Sweep) samples() (all []contract.Sample) {
	for _, series := range s.Series {
		all = append(all, series.Samples...)
	}
	return all
}

// columns returns the figures that some run has.
func (s Sweep) columns() (columns []column) {
	label, own, unanswered := "", map[string]int64{}, false
	for _, sample := range s.samples() {
		label = max(label, sample.Answers)
		unanswered = unanswered || sample.Unanswered > 0
		maps.Copy(own, sample.Own)
	}
	ms := func(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
	if label != "" {
		columns = []column{
			{label, contract.Term(label), func(s contract.Sample) (float64, bool) {
				return float64(s.Answered), s.Answers != ""
			}},
			{"median latency ms", contract.Say("median latency, ms"),
				func(s contract.Sample) (float64, bool) { return ms(s.Median), s.Answered > 0 }},
			{"worst latency ms", contract.Say("worst latency, ms"),
				func(s contract.Sample) (float64, bool) { return ms(s.Worst), s.Answered > 0 }},
			{"longest silence ms", contract.Say("longest silence, ms"),
				func(s contract.Sample) (float64, bool) { return ms(s.Silence), s.Answers != "" }},
		}
	}
	if unanswered {
		columns = slices.Insert(columns, 1, column{"unanswered", contract.Say("unanswered"),
			func(s contract.Sample) (float64, bool) {
				return float64(s.Unanswered), s.Answers != ""
			}})
	}
	// A script lasts longer with slower code, which may so answer more. Only the rates compare.
	if label != "" && len(s.Series) > 1 {
		columns[0] = column{label + " per second",
			contract.Say("%s per second", contract.Term(label)), answersPerSecond}
	}
	for _, name := range slices.Sorted(maps.Keys(own)) {
		columns = append(columns, column{name, contract.Term(name),
			func(s contract.Sample) (float64, bool) {
				n, known := s.Own[name]
				return float64(n), known
			}})
	}
	return columns
}

func answersPerSecond(s contract.Sample) (rate float64, known bool) {
	return rounded(float64(s.Answered)/s.Lasted.Seconds(), 3), s.Answers != "" && s.Lasted > 0
}

// rounded returns a figure with at most so many significant digits.
func rounded(figure float64, digits int) float64 {
	figure, _ = strconv.ParseFloat(strconv.FormatFloat(figure, 'g', digits, 64), 64)
	return figure
}

// spreadOf sums up a figure over the runs of s with one value.
func (s Series) spreadOf(c column, value string) spread {
	var all []float64
	for _, sample := range s.Samples {
		if figure, known := c.of(sample); known && sample.Value == value {
			all = append(all, figure)
		}
	}
	if all == nil {
		return spread{}
	}
	slices.Sort(all)
	median := rounded((all[(len(all)-1)/2]+all[len(all)/2])/2, 12)
	return spread{runs: len(all), median: median, low: all[0], high: all[len(all)-1]}
}

// runsWith returns how many runs of s have one value.
func (s Series) runsWith(value string) (runs int) {
	for _, sample := range s.Samples {
		if sample.Value == value {
			runs++
		}
	}
	return runs
}
