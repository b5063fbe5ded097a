package synod

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/agreement/internal/steptest"
	"6.824/main/agreement/step"
)

var update = flag.Bool("update", false, "rewrite testdata with the actual output")

// TestDuel plays the schedule that testdata/duel.txt describes, and compares the transcript.
func TestDuel(t *testing.T) {
	const file = "testdata/duel.txt"
	recorded, err := os.ReadFile(file)
	require.NoError(t, err)
	intro, _, _ := strings.Cut(string(recorded), "\n\n")
	text := intro + "\n\n" + playDuel(t)
	if *update {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
		return
	}
	require.Equal(t, string(recorded), text,
		"if the change is intended: go test -run TestDuel -update")
}

func playDuel(t *testing.T) string {
	const undecided, patience = 6, 10 * time.Millisecond
	var text strings.Builder
	var n *steptest.Net[Record]
	note := func(format string, args ...any) {
		fmt.Fprintf(&text, "%3d ms  %s\n", n.Now().Milliseconds(), fmt.Sprintf(format, args...))
	}
	ballots, chosen := 0, 0
	n = &steptest.Net[Record]{
		Boot: func(id step.ID, written []Record) step.Core[Record] {
			return New(id, 3, patience, written)
		},
		Delay: func(from, to step.ID, message any) time.Duration {
			if m, ok := message.(*Accept); ok && ballots <= undecided {
				return patience << ((m.Proposal.Ballot.Round - 1) / 2)
			}
			if from+to == 0+2 && from != to {
				return 3 * time.Millisecond
			}
			return time.Millisecond
		},
		Arrive: func(from, to step.ID, message any) {
			note("    %d→%d %s", from, to, show(message))
		},
		Observe: func(id step.ID, event any) {
			switch e := event.(type) {
			case Began:
				ballots++
				text.WriteString("\n")
				note("%d begins ballot %v", id, e.Ballot)
			case Chosen:
				chosen++
				require.Greater(t, ballots, undecided)
				note("%d knows that %q is chosen", id, e.Value)
			}
		},
	}
	n.Start(3)
	n.Send(0, 0, &Propose{"a"})
	n.Run(5 * time.Millisecond)
	n.Send(2, 2, &Propose{"b"})
	n.Run(time.Second)
	require.Equal(t, 3, chosen)
	return text.String()
}

// show renders a message.
func show(message any) string {
	switch m := message.(type) {
	case *Propose:
		return fmt.Sprintf("propose %q", m.Value)
	case *Prepare:
		return fmt.Sprintf("prepare %v", m.Ballot)
	case *Promise:
		if m.Accepted == (Proposal{}) {
			return fmt.Sprintf("promise %v", m.Ballot)
		}
		return fmt.Sprintf("promise %v, has accepted %q with %v", m.Ballot, m.Accepted.Value,
			m.Accepted.Ballot)
	case *Accept:
		return fmt.Sprintf("accept %q with %v", m.Proposal.Value, m.Proposal.Ballot)
	case *Accepted:
		return fmt.Sprintf("accepted %q with %v", m.Proposal.Value, m.Proposal.Ballot)
	case *Refused:
		return fmt.Sprintf("refused %v, has promised %v", m.Ballot, m.Promised)
	}
	return fmt.Sprintf("%T", message)
}
