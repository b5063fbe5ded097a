package testnames

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTranslate(t *testing.T) {
	n := Names{Test: "TestRaft", Number: "3", Was: "2", OnlyLab: []string{"TestStalls*"},
		Means: map[string]string{"networks": "^TestStar$", "3D": "^TestLast$"}}
	for pattern, want := range map[string]string{
		"":                  "",
		"TestRaft/":         "TestRaft/",
		"3A":                "3A|^TestRaft$/(2A)",
		"3[AB]|TestMine":    "3[AB]|TestMine|^TestRaft$/(2[AB]|TestMine)",
		"/TestPersist33C":   "/TestPersist32C",
		"TestRaft/2A":       "TestRaft/2A",
		"TestRaft/networks": "TestRaft/(^TestStar$)",
		"^networks$":        "^networks$|^TestRaft$/(^(^TestStar$)$)",
		"3d":                "3d|^TestRaft$/((^TestLast$))",
		"3a|networks":       "3a|networks|^TestRaft$/(2A|(^TestStar$))",
	} {
		got, err := n.translate(pattern)
		require.NoError(t, err, pattern)
		require.Equal(t, want, got, pattern)
	}
	for _, pattern := range []string{"TestStalls*", "/Stalls", "3A|TestStalls",
		"^TestRaft$/^TestStallsInTurn$"} {
		_, err := n.translate(pattern)
		require.ErrorContains(t, err, "lab run can", pattern)
	}
}
