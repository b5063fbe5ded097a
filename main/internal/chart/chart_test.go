package chart

import (
	"math"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// find draws a chart and returns the groups of each match of a pattern.
func find(t *testing.T, c Chart, pattern string) (found []string) {
	t.Helper()
	html, err := c.HTML()
	require.NoError(t, err)
	require.NotRegexp(t, "NaN|Inf|ZgotmplZ", html)
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(html), -1) {
		found = append(found, strings.Join(m[1:], " "))
	}
	return found
}

const (
	points = `class="point" x="(.*?)%" y="(.*?)%"`
	ends   = `" x1="(.*?)%" y1="(.*?)%" x2="(.*?)%" y2="(.*?)%"`
)

func TestPointsAndTicksStandAtTheirValues(t *testing.T) {
	c := Chart{X: Axis{Log: true}, Y: Axis{Unit: " s"}, Series: []Series{{Line: true,
		Points: []Point{{X: 2, Y: .1}, {X: 100, Y: .3, Low: .2, High: .38}}}}}
	require.Equal(t, []string{"0.00 1", "50.00 10", "100.00 100"},
		find(t, c, `<text x="(.*?)%".*>(.*)</text>`))
	require.Equal(t,
		[]string{"100.00 0 s", "75.00 0.1 s", "50.00 0.2 s", "25.00 0.3 s", "0.00 0.4 s"},
		find(t, c, `<text y="(.*?)%".*>(.*)</text>`))
	require.Equal(t, []string{"15.05 75.00", "100.00 25.00"}, find(t, c, points))
	require.Equal(t, []string{"15.05 75.00 100.00 25.00"}, find(t, c, "segment"+ends))
	require.Equal(t, []string{"100.00 50.00 100.00 5.00"}, find(t, c, "bar"+ends))
}

func TestSinglePointIsDrawnAndImpossibleOnesAreNot(t *testing.T) {
	c := Chart{X: Axis{Log: true}, Series: []Series{{Line: true,
		Points: []Point{{X: 10}, {X: 0}, {X: 1, Y: math.NaN()}, {X: math.Inf(1)}}}}}
	require.Equal(t, []string{"50.00 100.00"}, find(t, c, points))
	require.Empty(t, find(t, Chart{Y: Axis{Log: true}}, points))
}

func TestWideRangeHasFewShortLabels(t *testing.T) {
	c := Chart{X: Axis{Log: true}, Series: []Series{{Points: []Point{{X: .08}, {X: 20000}}}}}
	require.Equal(t, []string{"0.01", "1", "100", "10k", "1M"},
		find(t, c, `<text x=.*>(.*)</text>`))
}

func TestTextStaysText(t *testing.T) {
	const s = `"><b>`
	c := Chart{Title: s, X: Axis{Title: s, Unit: s}, Y: Axis{Ticks: []Tick{{1, s}}},
		Series: []Series{{Name: s, Points: []Point{{Label: s, Tooltip: s}}}}}
	require.Empty(t, find(t, c, "(<b>)"))
}
