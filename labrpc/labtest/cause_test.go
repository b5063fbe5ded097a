package labtest

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

func TestListNamesTheCauseOfASkip(t *testing.T) {
	s := NewSuite("s", []Ability{"a"})
	s.Add(Scenario{Needs: []Ability{"a"}})
	s.Add(Scenario{Needs: []Ability{"a", "b"}, Skip: "in the suite's own words"})
	s.Add(Scenario{Needs: []Ability{"b", "c"}})
	s.Add(Scenario{Stalls: sim.LongStalls, Skip: notInstrumented})
	s.Add(Scenario{Skip: "another reason"})
	var got []string
	for _, sc := range s.Scenarios {
		var line contract.Scenario
		require.NoError(t, json.Unmarshal([]byte(scenarioJSON(s, sc, "")), &line))
		got = append(got, string(line.Cause)+":"+line.Ability)
	}
	require.Equal(t, []string{":", "ability:b", "ability:", "stalls:", ":"}, got)
}
