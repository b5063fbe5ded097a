package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestRunEndsAlthoughKillIsDeadlocked(t *testing.T) {
	o := Run(t, Config{MayLeak: true, Seed: 1, Limit: time.Minute, Patience: time.Minute},
		func(w *World) {
			w.AddMachine("a", func(*Process) func() {
				go func() {
					for range time.Tick(time.Second) {
					}
				}()
				return func() { <-make(chan int) }
			}).Start()
		})
	require.NotNil(t, o.Violation)
	require.Equal(t, NothingLeft, o.Violation.Check)
}
