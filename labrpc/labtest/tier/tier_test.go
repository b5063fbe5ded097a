package tier

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// spy is a test that notes how it would have ended.
type spy struct {
	testing.TB
	skipped, failed string
}

func (s *spy) Name() string                      { return "TestA/case (1)" }
func (s *spy) Skipf(format string, args ...any)  { s.skipped = fmt.Sprintf(format, args...) }
func (s *spy) Fatalf(format string, args ...any) { s.failed = fmt.Sprintf(format, args...) }

func TestOnlyTheQuickTierSkipsLongTests(t *testing.T) {
	runsLong := map[string]bool{"": false, "quick": false, "long": true, "full": true}
	for value, long := range runsLong {
		t.Setenv(Variable, value)
		s := &spy{TB: t}
		Long(s, "it is slow")
		require.Empty(t, s.failed)
		require.Equal(t, long, s.skipped == "", value)
	}
}

func TestSkippedTestSaysHowToRunIt(t *testing.T) {
	t.Setenv(Variable, "")
	s := &spy{TB: t}
	Long(s, "it is slow")
	require.Contains(t, s.skipped, "since it is slow")
	require.Contains(t, Command(s.Name()), "LAB_TIER=full go test ./labrpc/labtest/tier ")
	require.Contains(t, Command(s.Name()), ` -run '^TestA$/^case \(1\)$'`)
}

func TestMisspeltTierFails(t *testing.T) {
	t.Setenv(Variable, "ful")
	s := &spy{TB: t}
	Chosen(s)
	require.Equal(t, "LAB_TIER=ful: want quick, long or full", s.failed)
}

func TestBadSeedIsReportedWithItsLine(t *testing.T) {
	path := filepath.Join(t.TempDir(), "seeds.txt")
	for _, line := range []string{"TestA", "TestA x", "TestA 0 m", "TestA 99999999999999999999"} {
		require.NoError(t, os.WriteFile(path, []byte("TestA 2\n\n"+line), 0o644))
		_, err := ReadSeeds(path)
		require.ErrorContains(t, err, fmt.Sprintf("seeds.txt:3: %q", line))
	}
}
