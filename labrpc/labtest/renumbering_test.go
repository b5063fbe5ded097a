package labtest

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestPatternsAreTriedOnTheNamesOf2024(t *testing.T) {
	s := &Suite{Name: "raft"}
	tests := []string{"TestElection2A", "TestBackup2B", "TestPersist32C", "TestLog2D", "TestMy3D"}
	for typed, want := range map[string]string{
		"3A":                  "^(TestElection2A)$",
		"3[AB]":               "^(TestElection2A|TestBackup2B)$",
		"3A|3C":               "^(TestElection2A|TestPersist32C)$",
		"^TestPersist33C$":    "^(TestPersist32C)$",
		"TestBackup3B/a/b":    "^(TestBackup2B)$/a/b",
		"TestBackup3B|Absent": "^(TestBackup2B)$",
	} {
		got, parts := s.translatePattern(typed, tests)
		assert.Equal(t, want, got, typed)
		assert.NotEmpty(t, parts, typed)
	}

	matchSomeTest := []string{"", "2A", "3", "3D", "3A|My", "/3A", "3A/a|My"}
	haveNoMeaning := []string{"^$", "4A", "3E", "TestBackup3A", "3A("}
	for _, typed := range append(matchSomeTest, haveNoMeaning...) {
		_, parts := s.translatePattern(typed, tests)
		assert.Empty(t, parts, typed)
	}
}

func TestPartsOfTestsWhoseNamesHaveNone(t *testing.T) {
	const deletes Ability = "deletes"
	s := &Suite{
		Name:   "shardkv",
		Stages: []Stage{{Name: "4B"}, {Name: "challenge", Can: []Ability{deletes}}},
		Scenarios: []Scenario{
			{Name: "TestStaticShards", Course: true},
			{Name: "TestConcurrent1", Course: true},
			{Name: "TestChallenge1Delete", Course: true, Needs: []Ability{deletes}},
			{Name: "TestOurs"},
		},
	}
	tests := []string{"TestStaticShards", "TestConcurrent1", "TestChallenge1Delete", "TestOurs",
		"TestUnit"}
	for typed, want := range map[string]string{
		"4B":                 "^(TestStaticShards|TestConcurrent1)$",
		"5B":                 "^(TestStaticShards|TestConcurrent1)$",
		"5A":                 "^(TestStaticShards)$",
		"TestConcurrent1_5B": "^(TestConcurrent1)$",
	} {
		got, _ := s.translatePattern(typed, tests)
		assert.Equal(t, want, got, typed)
	}
	_, parts := s.translatePattern("5B", tests)
	require.Equal(t, []string{"4B (5B in the course of 2024)"}, parts)
}
