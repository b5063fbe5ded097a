package mr

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/freeport"
	"6.824/labrpc/tcp/sameuser/usertest"
)

func TestStatusPageRefusesOtherUsers(t *testing.T) {
	number, err := freeport.Reserve(1)
	require.NoError(t, err)
	port := strconv.Itoa(number)
	stop, err := ServeStatus(port, newByHand(t, nil, false).mustStart().Coordinator)
	require.NoError(t, err)
	defer stop()
	usertest.RequireRefused(t, "127.0.0.1:"+port, usertest.GetPage)
}
