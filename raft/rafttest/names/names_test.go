package names

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPickPrefersTheUsualNameAndRefusesToGuess(t *testing.T) {
	pick := func(fields map[string]int) int {
		n, ok := Pick(Term, maps.All(fields))
		if !ok {
			return -1
		}
		return n
	}
	require.Equal(t, 1, pick(map[string]int{"Current_Term": 1, "NewTerm": 2, "PrevLogTerm": 3}))
	require.Equal(t, 2, pick(map[string]int{"NewTerm": 2, "PrevLogTerm": 3}))
	require.Equal(t, -1, pick(map[string]int{"Term": 1, "LeaderTerm": 2, "NewTerm": 3}))
	require.Equal(t, -1, pick(map[string]int{"PrevLogTerm": 3}))
}

// Each name belongs to at most one variable. Most of these are from students' repositories.
func TestFieldsOfServers(t *testing.T) {
	table := map[*Pattern]string{
		CurrentTerm:   "currentTerm curr_term term",
		VotedFor:      "votedFor voteFor votedTo votedForId vote",
		Role:          "state role CurrentState isLeader",
		Log:           "log logs logEntries",
		CommitIndex:   "commitIndex highestCommittedIndex committed",
		LastApplied:   "lastApplied highestAppliedIndex",
		NextIndex:     "nextIndex nextLogIndexToSend",
		MatchIndex:    "matchIndex highestReplicatedIndex",
		SnapshotIndex: "lastIncludedIndex snapshotEndIndex snapshotLastIncludedIdx",
		SnapshotTerm:  "snapshotTerm snapshotLastIncludedTerm",
		nil:           "voteCount voteMe commitCh lastLogTerm pendingSnapshotIndex PersistState",
	}
	for want, fields := range table {
		for name := range strings.FieldsSeq(fields) {
			for p := range table {
				if p != nil {
					require.Equal(t, p == want, p.Matches(name), "%s: %s", name, p.Choices())
				}
			}
		}
	}
}

var update = flag.Bool("update", false, "write the names into the script of a run's page")

// The page of a run is in labrpc, which must not import this package.
func TestPageHasTheSameNames(t *testing.T) {
	const script = "../../../labrpc/labtest/view/page/fields.js"
	want := "  const raftNames = {\n"
	for i, p := range []*Pattern{CurrentTerm, VotedFor, CommitIndex} {
		want += fmt.Sprintf("    %s: [\n      /%s/,\n    ],\n",
			[]string{"currentTerm", "votedFor", "commitIndex"}[i],
			strings.Join(p.Choices(), "/,\n      /"))
	}
	want += "  };\n"
	text, err := os.ReadFile(script)
	require.NoError(t, err)
	table := regexp.MustCompile(`(?s)  const raftNames = \{.*?\};\n`)
	if *update {
		text = table.ReplaceAllLiteral(text, []byte(want))
		require.NoError(t, os.WriteFile(script, text, 0o644))
	}
	require.Equal(t, want, string(table.Find(text)), "run this test with -update")
}
