package report

import (
	"fmt"
	"slices"

	"6.824/main/agreement/internal/trial"
	"6.824/main/internal/chart"
)

// newChart shows a column over the number of replicas, one line per protocol. Both axes are
// logarithmic, so that a line's slope is its power: 1 for n, 2 for n².
func newChart(l Language, c Column, results []trial.Result) chart.Chart {
	ch := chart.Chart{Title: l.in(c.head), Y: chart.Axis{Log: true},
		X: chart.Axis{Title: l.in(text{"replicas", "副本数"}), Log: true}}
	var sizes []int
	for _, r := range results {
		if !c.has(r) {
			continue
		}
		if len(ch.Series) == 0 || ch.Series[len(ch.Series)-1].Name != r.Protocol {
			ch.Series = append(ch.Series, chart.Series{Name: r.Protocol, Line: true})
		}
		s := &ch.Series[len(ch.Series)-1]
		s.Points = append(s.Points, chart.Point{X: float64(r.N), Y: c.value(r),
			Tooltip: fmt.Sprintf("%s, n = %d: %s", r.Protocol, r.N, c.cell(l, r))})
		sizes = append(sizes, r.N)
	}
	slices.Sort(sizes)
	if sizes = slices.Compact(sizes); len(sizes) == 1 {
		return dotPlot(fmt.Sprintf("%s, n = %d", ch.Title, sizes[0]), ch.Series)
	}
	const apart = 1.2 // the labels of closer sizes would overlap
	last := 0.0
	for _, size := range sizes {
		if n := float64(size); n >= apart*last {
			ch.X.Ticks, last = append(ch.X.Ticks, chart.Tick{Value: n, Label: round(n)}), n
		}
	}
	return ch
}

// dotPlot shows series of one point each in a row of their own.
func dotPlot(title string, series []chart.Series) chart.Chart {
	ch := chart.Chart{Title: title, X: chart.Axis{Log: true}, Series: make([]chart.Series, 1)}
	for i, s := range series {
		row, p := float64(-i), s.Points[0]
		ch.Y.Ticks = append(ch.Y.Ticks, chart.Tick{Value: row, Label: s.Name})
		ch.Series[0].Points = append(ch.Series[0].Points,
			chart.Point{X: p.Y, Y: row, Label: round(p.Y), Tooltip: p.Tooltip})
	}
	return ch
}
