package linear

import (
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"
)

// A sleep stands for a busy machine, on which a process waits for a processor.
func TestWaitingForAProcessorCostsNoPatience(t *testing.T) {
	const patience = 200 * time.Millisecond
	var wait sync.Once
	model := porcupine.Model{Init: func() any { return 0 },
		Step: func(state, _, _ any) (bool, any) {
			wait.Do(func() { time.Sleep(patience * 3 / 2) })
			return true, state
		}}
	require.Zero(t, Judge(model, []*Operation{{Input: 1}, {Input: 2}}, patience))
}
