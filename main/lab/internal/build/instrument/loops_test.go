package instrument

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEmptyLoopGetsCodeOnItsLine(t *testing.T) {
	require.Equal(t, "package p; import labruntime \"runtime\"\nfunc f() {\n"+
		"for {labruntime.Gosched()\n}\n}", withoutNotes(t, "package p\nfunc f() {\nfor {\n}\n}"))
}
