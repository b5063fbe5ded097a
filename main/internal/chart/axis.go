package chart

import (
	"math"
	"slices"
	"strconv"
)

// An Axis maps values to positions. It covers all points and all ticks.
type Axis struct {
	Title string
	Log   bool   // logarithmic; a linear axis includes 0
	Unit  string // follows the number of each automatic tick
	Ticks []Tick // nil means round numbers
}

// A Tick is a labelled value on an axis.
type Tick struct {
	Value float64
	Label string
}

// shows reports whether a value has a position on the axis.
func (a Axis) shows(v float64) bool {
	return !math.IsNaN(v) && !math.IsInf(v, 0) && (v > 0 || !a.Log)
}

// A scale is an axis with a range.
type scale struct {
	Axis
	low, high float64
}

// fit returns the scale that covers the values.
func (a Axis) fit(values []float64) scale {
	if len(values) == 0 {
		values = []float64{1}
	}
	s := scale{a, slices.Min(values), slices.Max(values)}
	if s.Ticks == nil {
		for _, v := range s.roundValues() {
			s.Ticks = append(s.Ticks, Tick{v, short(v) + a.Unit})
		}
	}
	for _, t := range s.Ticks {
		s.low, s.high = min(s.low, t.Value), max(s.high, t.Value)
	}
	return s
}

// short formats a round number.
func short(v float64) string {
	suffix := ""
	switch {
	case math.Abs(v) >= 1e6:
		v, suffix = v/1e6, "M"
	case math.Abs(v) >= 1e3:
		v, suffix = v/1e3, "k"
	}
	return strconv.FormatFloat(v, 'g', 6, 64) + suffix
}

// roundValues returns evenly spaced values that enclose the range, few enough for a phone.
func (s scale) roundValues() (values []float64) {
	const intervals = 5
	if s.Log {
		low, high := math.Floor(math.Log10(s.low)), math.Ceil(math.Log10(s.high))
		step := max(1, math.Ceil((high-low)/intervals))
		for exponent := low; exponent < high+step; exponent += step {
			values = append(values, math.Pow(10, exponent))
		}
		return values
	}
	low, high := min(s.low, 0), max(s.high, 0)
	if low == high {
		high = 1
	}
	least := (high - low) / intervals
	step := math.Pow(10, math.Floor(math.Log10(least)))
	for _, factor := range []float64{1, 2, 5, 10} {
		if factor*step >= least {
			step *= factor
			break
		}
	}
	for i := math.Floor(low / step); i <= math.Ceil(high/step); i++ {
		values = append(values, i*step)
	}
	return values
}

// percent returns the position of a value, from 0 to 100.
func (s scale) percent(v float64) float64 {
	switch {
	case s.low == s.high:
		return 50
	case s.Log:
		return 100 * math.Log(v/s.low) / math.Log(s.high/s.low)
	}
	return 100 * (v - s.low) / (s.high - s.low)
}
