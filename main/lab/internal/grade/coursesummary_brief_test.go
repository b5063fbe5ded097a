package grade

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
)

func TestBriefSummaryCountsFurtherContradictedTests(t *testing.T) {
	var text strings.Builder
	summary := CourseSummary{FailsCourse: []string{"TestA", "TestB"}}
	summary.PrintBrief(screen.Plain(&text),
		Opinion{Test: "TestA", Kind: Contradicted, Text: "yours passes"},
		Opinion{Test: "TestB", Kind: Contradicted})
	require.Contains(t, text.String(),
		"fails TestA and 1 more: the course's own tests may pass\n")
}
