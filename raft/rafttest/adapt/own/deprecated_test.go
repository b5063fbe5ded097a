package own

import (
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOldPathRunsTests(t *testing.T) {
	var ran atomic.Bool
	t.Cleanup(func() { require.True(t, ran.Load()) })
	Run(t, "old", []Test{{Name: "TestOuter", Func: func(t *T) {
		t.Run("inner", func(t *T) {
			net := MakeNetwork()
			t.Cleanup(net.Cleanup)
			ran.Store(net.MakeEnd("end") != nil)
		})
	}}})
}
