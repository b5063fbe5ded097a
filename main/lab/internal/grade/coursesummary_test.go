package grade

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
)

func TestTestThatRanInPartNeitherFailsNorPasses(t *testing.T) {
	var s CourseSummary
	s.addTest(Test{Name: "TestChurn", InCourse: true, Result: Unwritten, Seeds: 3})
	var out strings.Builder
	s.Print(screen.Plain(&out))
	require.Equal(t, "\nran only in part: TestChurn\n", out.String())
}
