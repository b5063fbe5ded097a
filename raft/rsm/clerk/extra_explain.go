package clerk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"6.824/labrpc"
	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
)

// explain adds the servers' reasons to the error of a context that has ended.
func (ls *leaderSearch) explain(err error) error {
	gaveUp := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	switch {
	case !gaveUp || ls.calls.sent == 0:
		return err
	case ls.busy:
		return fmt.Errorf("%w; %w", err, rsm.ErrBusy)
	case len(ls.unusable.reasons) > 0:
		err = fmt.Errorf("%w; %w", err, ls.unusable.reason())
	}
	return fmt.Errorf("%w (%s)", err, ls.outcomes())
}

// outcomes says in words what has become of the calls to each server that was called.
func (ls *leaderSearch) outcomes() string {
	var all []string
	for i, end := range ls.calls.ends {
		name := cmp.Or(end.RemoteName(), fmt.Sprint("address ", i))
		if last := ls.unusable.latest[i]; last != nil {
			all = append(all, name+": "+last.outcome())
		} else if ls.calls.inFlight[i] {
			all = append(all, name+": no reply yet")
		}
	}
	return strings.Join(all, "; ")
}

// outcome says why a call that is done has brought no result.
func (c *call) outcome() string {
	if failed, ok := errors.AsType[*labrpc.CallError](c.err); ok {
		return failed.Err.Error() // without the method and the names
	}
	switch {
	case c.err != nil:
		return c.err.Error()
	case c.answer.Refusal != service.WrongLeader:
		return string(c.answer.Refusal)
	case c.answer.Leader < 0:
		return "runs, but knows no leader"
	}
	return fmt.Sprintf("runs, and names server %d as the leader", c.answer.Leader)
}
