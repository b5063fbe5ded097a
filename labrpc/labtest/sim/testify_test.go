package sim

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

// assertionRecorder keeps the message of a failed assertion.
type assertionRecorder struct{ text string }

func (r *assertionRecorder) FailNow() {}

func (r *assertionRecorder) Errorf(format string, args ...any) {
	r.text = fmt.Sprintf(format, args...)
}

func TestAssertionIsSummarized(t *testing.T) {
	var recorder assertionRecorder
	require.Equal(&recorder, "a", "b", "key %d", 7)
	summary, ok := summarizeAssertion(recorder.text)
	require.True(t, ok)
	require.Regexp(t,
		`^Not equal:\nexpected: "a"\nactual  : "b"\nkey 7\n\(testify_test.go:\d+\)\nDiff:`,
		summary)

	_, ok = summarizeAssertion("another message")
	require.False(t, ok)
}

func TestAssertionInAHelperNamesItsCaller(t *testing.T) {
	var recorder assertionRecorder
	helper := func() { require.Fail(&recorder, "wrong") }
	helper()
	summary, _ := summarizeAssertion(recorder.text)
	require.Regexp(t, `\(testify_test.go:\d+, called at testify_test.go:\d+\)`, summary)
}
