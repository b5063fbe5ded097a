package mutants

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/run/testbin"
)

func TestNamedScenariosRunOneByOneInTheirOrder(t *testing.T) {
	tester := &Tester{KillerSeeds: 10, OtherSeeds: 1}
	for _, name := range []string{"TestA", "TestB", "TestC", "TestD"} {
		tester.Scenarios = append(tester.Scenarios, testbin.Scenario{Name: name, Test: name})
	}
	plan, err := tester.plan(&Mutant{KilledBy: []string{"TestC", "TestA"}})
	require.NoError(t, err)
	var order [][]string
	for _, b := range plan {
		order = append(order, scenarioNames(b.scenarios))
	}
	require.Equal(t, [][]string{{"TestC"}, {"TestA"}, {"TestC"}, {"TestA"}, {"TestB", "TestD"}},
		order)
}
