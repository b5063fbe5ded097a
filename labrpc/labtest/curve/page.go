package curve

import (
	"fmt"
	"html"
	"io"
	"slices"
	"strings"
)

// The size of one chart, and the edges of its plot, in pixels.
const (
	chartWidth, chartHeight  = 320, 210
	left, right, top, bottom = 56.0, 296.0, 34.0, 170.0
)

// colors has one for each series. They differ for the color-blind, too.
var colors = []string{"#0072b2", "#d55e00", "#009e73"}

const pageStyle = `:root{color-scheme:light dark}body{font:15px system-ui,sans-serif;margin:1em}
h1{font-size:1.2em}svg{margin:4px;border-radius:6px;max-width:100%}div{overflow-x:auto}
table{border-collapse:collapse}th,td{padding:.2em .6em;text-align:right;white-space:nowrap}`

// WritePage writes a web page with a chart for each figure, and the table.
func (s Sweep) WritePage(w io.Writer) error {
	var page strings.Builder
	heading := html.EscapeString(s.heading())
	fmt.Fprintf(&page, `<!doctype html><meta charset="utf-8">
<meta name="viewport" content="width=device-width"><title>%s</title><style>%s</style>
<h1>%[1]s</h1>`, heading, pageStyle)
	for _, c := range s.columns() {
		page.WriteString("\n" + s.chart(c))
	}
	page.WriteString("\n<div><table>")
	for i, row := range s.rows() {
		tag := "<td>"
		if i == 0 {
			tag = "<th>"
		}
		page.WriteString("\n<tr>")
		for _, cell := range row {
			page.WriteString(tag + html.EscapeString(cell))
		}
	}
	_, err := fmt.Fprintln(w, page.String()+"\n</table></div>")
	return err
}

// chart returns one figure as SVG, on one line. The values are evenly spaced, whatever their size.
// A line joins the medians of a series, and a band shows their range.
func (s Sweep) chart(c column) string {
	values, highest := s.values(), 0.0
	for _, sample := range s.samples() {
		figure, _ := c.of(sample)
		highest = max(highest, figure)
	}
	if highest == 0 {
		highest = 1
	}
	step := (right - left) / float64(max(len(values)-1, 1))
	x := func(i int) float64 { return left + step*float64(i) }
	y := func(figure float64) float64 { return bottom - (bottom-top)*figure/highest }

	var svg strings.Builder
	text := func(x, y float64, anchor, color, words string) {
		fmt.Fprintf(&svg, `<text x="%.0f" y="%.0f" text-anchor="%s" fill="%s">%s</text>`, x, y,
			anchor, color, html.EscapeString(words))
	}
	const ink = "#222"
	fmt.Fprintf(&svg, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" viewBox="0 0 %[1]d %d" `+
		`font-family="sans-serif" font-size="12"><rect width="100%%" height="100%%" fill="#fff"/>`,
		chartWidth, chartHeight)
	text(8, 18, "start", ink, c.title.In(s.Words))
	text((left+right)/2, chartHeight-6, "middle", ink, s.Variable)
	for _, figure := range []float64{0, highest / 2, highest} {
		fmt.Fprintf(&svg, `<path d="M%.0f %.0fH%.0f" stroke="#ddd"/>`, left, y(figure), right)
		text(left-6, y(figure)+4, "end", ink, format(figure))
	}
	const mostLabels = 6
	for i := 0; i < len(values); i += (len(values) + mostLabels - 1) / mostLabels {
		text(x(i), bottom+16, "middle", ink, values[i])
	}
	for n, series := range s.Series {
		color := colors[n%len(colors)]
		var line, band []string
		for i, value := range values {
			of := series.spreadOf(c, value)
			if of.runs == 0 {
				continue
			}
			at := func(figure float64) string { return fmt.Sprintf("%.1f,%.1f", x(i), y(figure)) }
			line = append(line, at(of.median))
			band = slices.Concat([]string{at(of.low)}, band, []string{at(of.high)})
			fmt.Fprintf(&svg, `<circle cx="%.1f" cy="%.1f" r="3" fill="%s"/>`, x(i), y(of.median),
				color)
		}
		fmt.Fprintf(&svg, `<polygon points="%s" fill="%s" opacity=".15"/>`+
			`<polyline points="%s" fill="none" stroke="%[2]s" stroke-width="2"/>`,
			strings.Join(band, " "), color, strings.Join(line, " "))
		if len(s.Series) > 1 {
			text(chartWidth-8-float64(56*(len(s.Series)-1-n)), 18, "end", color, series.Name)
		}
	}
	return svg.String() + "</svg>"
}
