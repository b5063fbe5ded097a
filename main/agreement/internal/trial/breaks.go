package trial

import (
	"cmp"
	"fmt"
	"testing"

	"6.824/labrpc/labtest/trace"
	"6.824/main/agreement/internal/protocol"
	"6.824/main/internal/program"
)

// Kinds are the kinds of faults that [Break] knows.
var Kinds = []string{"crashes", "lies"}

// Break runs n replicas with one more fault than they tolerate, and writes the trace of that run
// to a file. It returns what happens in it.
func Break(t *testing.T, c protocol.Protocol, n int, kind, file string) (what string,
	err error) {
	r := &Recorder{Path: file, Header: trace.Header{
		Suite: "agreement", Scenario: c.Name + " " + kind,
		Again: fmt.Sprintf("%s -protocols %s -n %d -break %s", program.Invocation("agreement"),
			c.Name, n, kind),
	}}
	switch kind {
	case "crashes":
		if c.Boot == nil {
			return "", fmt.Errorf("%s: a general who says nothing is a traitor: see lies", c.Name)
		}
		if err = Measure(t, c, n, Failing, 1).Err; err == nil {
			_, err = MeasureCrashes(t, c, n, 1, r)
		}
	case "lies":
		bound := Measure(t, c, n, Lying, 1)
		if err = bound.Err; err == nil {
			_, err = Deceived(t, c, n, bound.Stood+1, 1, r)
		}
	}
	if err = cmp.Or(err, r.Err); err != nil {
		return "", err
	}
	if r.Violation == nil {
		return "", fmt.Errorf("%s: nothing breaks %d replicas, as long as one is left", c.Name, n)
	}
	return r.Violation.Failure.What.String(), nil
}
