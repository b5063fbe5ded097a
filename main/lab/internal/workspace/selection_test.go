package workspace

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/shell"
	"6.824/main/lab/internal/build/suites"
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

// The scenarios of mr, for one, are others for a student's code than for the reference.
func TestUnknownScenarioNamesTheListOfTheCodeUnderTest(t *testing.T) {
	for command, built := range map[string]BuiltSuite{
		"lab list mr -code " + shell.Path("my code"): {
			Suite:  suites.Suite{Name: "mr"},
			Binary: testbin.Binary{CodeDir: "my code"},
		},
		"lab list mr -reference": {
			Suite: suites.Suite{Name: "mr", ConformanceDir: "mrtest", Root: t.TempDir()},
		},
		"lab list mr": {
			Suite: suites.Suite{Name: "mr", ConformanceDir: "mrtest", Root: "."},
		},
		"lab list " + shell.Quote("./my raft"): {Suite: suites.Suite{Name: "./my raft"}},
	} {
		require.EqualError(t, built.filterScenarios("TestNone"),
			`unknown scenario "TestNone"; known: see `+command)
		require.ErrorContains(t, built.filterScenarios("None*"), "; "+command+" lists them")
	}
}

// "lab list" does not show a repository's own tests.
func TestUnmatchedPatternNamesTheRepositorysOwnTests(t *testing.T) {
	var own testbin.Scenario
	own.Name = "TestMine"
	built := BuiltSuite{
		Suite:     suites.Suite{Name: "util"},
		Binary:    testbin.Binary{CodeDir: "src", OwnTests: true},
		Scenarios: []testbin.Scenario{own},
	}
	require.EqualError(t, built.filterScenarios("B*"),
		`no scenario of util matches "B*"; known: TestMine`)
	require.ErrorContains(t, built.filterScenarios("*DataRaces"), "known: TestMine")
}
