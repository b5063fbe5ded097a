package testbin

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSkipsAreStoredAsTexts(t *testing.T) {
	const stored = `["TestA: it needs: more","kvraft does not build: x.go:1","no mr"]`
	var skips []Skip
	require.NoError(t, json.Unmarshal([]byte(stored), &skips))
	require.Equal(t, []Skip{
		{Scenario: "TestA", Reason: "it needs: more"},
		{Reason: "kvraft does not build: x.go:1"},
		{Reason: "no mr"},
	}, skips)
	again, err := json.Marshal(skips)
	require.NoError(t, err)
	require.Equal(t, stored, string(again))
}
