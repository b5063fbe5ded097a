package labtest

import (
	"reflect"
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
		require.Contains(t, m.line(l.repliesBetween(m, &wrong), true).Text, want)
	}
}

func TestLateMessageWithoutASignOfHarmIsNotMarked(t *testing.T) {
	m := new(latecomer)
	line := m.line(0, m.suspect(&linear.Operation{Output: 7}))
	require.False(t, line.Blamed)
	require.Contains(t, line.Text, "perhaps harmless")
}

func TestMessageCarriesAValueAtAnyDepth(t *testing.T) {
	body := reflect.ValueOf(&struct {
		OK      bool
		Zero    int
		Entries []map[string]any
		hidden  int
	}{true, 0, []map[string]any{{"k": 7, "none": nil}}, 8})
	for value, want := range map[any]bool{7: true, 8: false, 0: false, true: false, nil: false} {
		require.Equal(t, want, carries(body, value), value)
	}
}
