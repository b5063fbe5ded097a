package grade

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRacesCountInTheMainPartOfTheCoursesLabs(t *testing.T) {
	for lab, part := range map[string]string{"mr": "1", "shardctrler": "4A", "shardkv": "4B",
		"kvsrv": "reliable", "lock": "reliable", "pow": "beyond"} {
		require.Equal(t, part, PartOf(lab, "TestDataRaces"), lab)
	}
	require.Equal(t, "4B", PartOf("shardkv", "TestDataRacesWithSnapshots"))
	require.Equal(t, "unreliable", PartOf("kvsrv", "TestDataRacesUnreliable"))
}
