package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestViolationNamesLoopInBoot(t *testing.T) {
	o := Run(t, Config{MayLeak: true, Seed: 1, Limit: time.Minute, Patience: time.Minute},
		func(w *World) {
			w.AddMachine("server", func(*Process) func() {
				for {
					time.Sleep(time.Second)
				}
			}).Start()
			w.Sleep(20 * time.Second)
			w.Violate("it starts", "", "It has not.")
		})
	require.Regexp(t, `\nThe process server.1 is still starting, in sim.TestViolationNames\S+ `+
		`\(\S+/boot_test.go:15\)`, o.Violation.Failure.What.String())
}
