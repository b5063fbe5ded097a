package grade

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
)

func TestPartsHaveAllThatTheyAreEnoughFor(t *testing.T) {
	log := contract.PartSet{Log: true}
	all := []contract.Scenario{
		{Test: "TestElect2A", Enough: "2A"},
		{Test: "TestAgree2B", Enough: "2B", About: log},
		{Test: "TestUnreliable2C", Enough: "2B", About: log},
		{Test: "TestPersist2C", Enough: "2C",
			About: contract.PartSet{Log: true, Persistence: true}},
		{Test: "TestRaft/TestLateVotes", Enough: "2A"},
		{Test: "TestSkipped", Enough: "2A", Skip: "a reason"},
		{Test: "TestMembers", About: contract.PartSet{Snapshots: true}},
	}
	for i := range all {
		all[i].Suite = "raft"
	}
	for _, c := range []struct {
		part, tests string
		later       []contract.Part
	}{
		{"2A", "Elect2A LateVotes", []contract.Part{contract.Log, contract.Persistence}},
		{"2B", "Elect2A Agree2B Unreliable2C LateVotes", []contract.Part{contract.Persistence}},
		{"2C", "Elect2A Agree2B Unreliable2C Persist2C LateVotes", nil},
		{"networks", "LateVotes", nil},
		{"beyond", "Skipped Members", nil},
	} {
		var tests []string
		for _, sc := range all {
			if IsTestedWith(c.part, sc) {
				tests = append(tests, sc.Test[strings.LastIndex(sc.Test, "Test")+len("Test"):])
			}
		}
		require.Equal(t, c.tests, strings.Join(tests, " "), c.part)
		require.ElementsMatch(t, c.later, LaterFeatures(c.part, all), c.part)
	}
	require.Equal(t, "networks", GradedPart(all[4]), "points stay where they are")
	require.Equal(t, "2A", FirstPart(all[4]))
}
