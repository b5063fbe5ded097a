package labtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/linear"
)

func TestLateMessageLongBeforeTheWrongAnswerIsNotCalledItsCause(t *testing.T) {
	l := &latecomers{answered: map[string][]time.Duration{linear.ClientName(0): {50}}}
	for at := range time.Duration(100) {
		l.answered["client/1"] = append(l.answered["client/1"], at)
	}
	var wrong linear.Operation
	wrong.Call.At, wrong.Return.At = 45, 90
	for arrived, want := range map[time.Duration]string{
		30: "a late message (20 answers before the wrong answer):",
		31: "a late message, a possible cause:",
	} {
		m := &latecomer{arrived: arrived}
		require.Contains(t, m.line(l.repliesBetween(m, &wrong)).Text, want)
	}
}
