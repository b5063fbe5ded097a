package repeat

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPackageThatHasStartedAGoroutineIsFound(t *testing.T) {
	packages := map[string][]any{"sync": nil, "6.824/labrpc/labtest/internal/repeat": nil}
	stop := make(chan bool)
	defer close(stop)
	go func() { <-stop }() // A test file starts this one.
	require.Empty(t, packagesWithGoroutines(packages))

	new(sync.WaitGroup).Go(func() { <-stop })
	require.Equal(t, []string{"sync"}, packagesWithGoroutines(packages))
}
