package testnames

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAPartRunsItsScenariosOnlyIfItIsNamed(t *testing.T) {
	ofModule = Names{Number: "3", Was: "2", Means: map[string]string{"3A": "^(Test)?(.*3A)$"}}
	for typed, want := range map[string][]string{
		"^TestPart3A$": {"TestOne2A"}, "Part3": {"TestOne2A"}, "3A": nil, "": nil,
	} {
		var ran []string
		typedPattern = typed
		t.Run("TestPart3A", func(t *testing.T) {
			Part(t, "3A", func(t *testing.T) {
				for _, name := range []string{"TestOne2A", "TestTwo2B"} {
					if Includes(t, name) {
						ran = append(ran, name)
					}
				}
			})
		})
		require.Equal(t, want, ran, typed)
	}
	require.True(t, Includes(t, "TestTwo2B"))
}
