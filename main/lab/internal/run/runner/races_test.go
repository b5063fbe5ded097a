package runner

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRaceIsOneCauseInEitherOrder(t *testing.T) {
	const report = `WARNING: DATA RACE
Write at 0x00c0 by goroutine 9:
  your.code/kv.(*Server).do()
      /labs/kv/server.go:%d +0x64
  6.5840/kvraft1/rsm/rsmtest.(*Group).submit()
      /kit/group.go:197 +0x3e

Previous write at 0x00c0 by goroutine 7:
  your.code/kv.(*Server).do()
      /labs/kv/server.go:%d +0x64

Goroutine 9 (running) created at:
  your.code/kv.Start()
      /labs/kv/server.go:99 +0x2
`
	race := func(later, earlier int) *Failure {
		what := crashExcerpt(fmt.Sprintf(report, later, earlier))
		return new(newProcessFailure(Job{}, 1, Race, "", what))
	}
	require.Equal(t, race(32, 44).Symptom(), race(44, 32).Symptom())
	require.NotEqual(t, race(32, 44).Symptom(), race(50, 60).Symptom())
	require.Regexp(t, `(?s)server.go:32.*server.go:44`, race(32, 44).Text)
	require.NotRegexp(t, `group.go|server.go:99`, race(32, 44).Text)
}
