package versiontest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.5840/kvsrv1/rpc"
	"6.824/labrpc/labtest/sim"
)

func TestARefusedPutIsBlamedOnlyIfItsValueWasSeen(t *testing.T) {
	for read, want := range map[rpc.Tversion]*sim.Check{2: &failedPutHasNoEffect, 3: nil} {
		var c certain
		c.check(Op{}, Answer{Err: rpc.OK, Version: read}, floor{}, seen{sent: 1})
		rule, _ := c.check(Op{Put: true, Version: 1}, Answer{Err: rpc.ErrVersion}, c.floor,
			seen{sent: 1})
		require.Equal(t, want, rule)
	}
}

func TestAPutMaySucceedOnlyAtAVersionThatMayExist(t *testing.T) {
	for open, want := range []*sim.Check{&CheckErrorsMatchCourse, nil} {
		c := certain{floor: floor{latest: 1}, begun: map[rpc.Tversion]int{2: open}}
		rule, _ := c.check(Op{Put: true, Version: 2}, Answer{Err: rpc.OK}, c.floor, seen{sent: 1})
		require.Equal(t, want, rule)
	}
}
