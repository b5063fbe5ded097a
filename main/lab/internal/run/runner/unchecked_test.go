package runner

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
)

func TestUnreadSubjectIsNeverExcused(t *testing.T) {
	with := func(counter string) (result testbin.Result) {
		result.Counters = map[string]int64{counter: 1}
		return result
	}
	disturbed := Job{Binary: testbin.Binary{ExtraFaults: "loss=0.9"}}
	require.True(t, isExcused(disturbed, with(contract.Unread+"a side rule's input")))
	require.False(t, isExcused(disturbed, with(contract.SubjectUnread)))

	flags := []string{testbin.DisableFlag(contract.Snapshots)}
	unfinished := Job{Binary: testbin.Binary{Flags: flags}}
	require.True(t, isExcused(unfinished, with("elections")))
	require.False(t, isExcused(unfinished, with(contract.SubjectUnread)))
}
