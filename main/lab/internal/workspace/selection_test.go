package workspace

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/run/testbin"
)

func TestScenarioIsFoundUnderEitherNumberInAnyYear(t *testing.T) {
	filter := func(pattern string) error {
		var backup testbin.Scenario
		backup.Suite = "raft"
		backup.Name = "TestBackup2B"
		return (&BuiltSuite{Scenarios: []testbin.Scenario{backup}}).filterScenarios(pattern)
	}
	for _, pattern := range []string{"TestBackup2B", "TestBackup3B", "Backup3B", "*3B"} {
		require.NoError(t, filter(pattern))
	}
	require.ErrorContains(t, filter("TestBackup4B"), "did you mean TestBackup2B?")
}
