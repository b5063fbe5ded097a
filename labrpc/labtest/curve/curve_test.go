package curve

import (
	"encoding/xml"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
)

func sample(point int, value string, answered int64, median time.Duration) contract.Sample {
	return contract.Sample{Point: point, Value: value, Answers: "jobs", Answered: answered,
		Median: median, Worst: 2 * median, Silence: time.Second, Lasted: time.Second}
}

// Runs come in any order, and some lack a figure.
func twoSeries() Sweep {
	const ms = time.Millisecond
	counted := sample(0, "900ms", 1, ms)
	counted.Own = map[string]int64{"<votes>": 7}
	return Sweep{Variable: "delay=X", Series: []Series{
		{"yours", []contract.Sample{sample(1, "2s", 0, 0), sample(0, "900ms", 9, 3*ms),
			sample(0, "900ms", 1, ms/2), sample(0, "900ms", 5, 40*ms)}},
		{"ours", []contract.Sample{counted}},
	}}
}

func TestTableHasTheMedianAndTheRange(t *testing.T) {
	require.Equal(t, [][]string{
		{"X", "", "jobs per second", "median latency, ms", "worst latency, ms",
			"longest silence, ms", "<votes>"},
		{"900ms", "yours", "5 (1–9)", "3 (0.5–40)", "6 (1–80)", "1000", "-"},
		{"900ms", "ours", "1", "1", "2", "1000", "7"},
		{"2s", "yours", "0", "-", "-", "1000", "-"},
		{"2s", "ours", "-", "-", "-", "-", "-"},
	}, twoSeries().rows())
	require.Contains(t, twoSeries().Table(utf8.RuneCountInString),
		"\n  900ms  yours          5 (1–9)          3 (0.5–40)  ")
}

func TestLongerRunsDoNotLookFaster(t *testing.T) {
	slow, fast := sample(0, "0%", 90, time.Second), sample(0, "0%", 50, time.Second)
	slow.Lasted = 7 * time.Second
	rows := Sweep{Series: []Series{
		{"yours", []contract.Sample{slow}}, {"ours", []contract.Sample{fast}}}}.rows()
	require.Equal(t, []string{"12.9", "50"}, []string{rows[1][2], rows[2][2]})
}

func TestTwoRunsOfWhichOneHasUnansweredOperations(t *testing.T) {
	runs := []contract.Sample{sample(0, "0%", 8, time.Second), sample(0, "0%", 9, time.Second)}
	runs[0].Unanswered = 4
	rows := Sweep{Series: []Series{{"ours", runs}}}.rows()
	require.Equal(t, []string{"X", "jobs", "unanswered"}, rows[0][:3])
	require.Equal(t, []string{"0%", "8.5 (8–9)", "2 (0–4)"}, rows[1][:3])
}

func TestFilesHaveNumbersAndKeepTextAsText(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	page, err := twoSeries().Save(filepath.Join(dir, "a.csv"), dir)
	require.NoError(t, err)
	table, err := os.ReadFile(filepath.Join(dir, "a.csv"))
	require.NoError(t, err)
	require.Contains(t, string(table),
		"code,setting,X ms,runs,jobs per second,jobs per second min,")
	require.Contains(t, string(table), "\nyours,delay=X,900,3,5,1,9,3,0.5,40,")
	require.Contains(t, string(table), "\nyours,delay=X,2000,1,0,0,0,,,,")

	html, err := os.ReadFile(page)
	require.NoError(t, err)
	require.NotContains(t, string(html), "<votes>")
	charts := regexp.MustCompile(`<svg.*</svg>`).FindAll(html, -1)
	require.Len(t, charts, 5)
	for _, chart := range charts {
		require.NoError(t, xml.Unmarshal(chart, new(struct{})))
	}
	// Five jobs of at most nine at the left edge, and none at the right one.
	require.Contains(t, string(charts[0]), `<polyline points="56.0,94.4 296.0,170.0"`)
}
