package timers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/loop"
)

func TestTimersFireByDeadlineThenByCreation(t *testing.T) {
	q := NewQueue[string]()
	a, b, c, d := q.NewTimer("a"), q.NewTimer("b"), q.NewTimer("c"), q.NewTimer("d")
	require.Equal(t, loop.Never, q.Next(), "a new timer is running")
	b.FireBy(2)
	a.FireBy(2)
	a.FireBy(9) // too late to count
	c.FireBy(9)
	c.FireBy(1)
	d.FireBy(3)

	var fired []string
	q.Fire(2, func(name string) {
		fired = append(fired, name)
		if len(fired) == 3 {
			c.FireBy(2) // due at once
		}
	})
	require.Equal(t, []string{"c", "a", "b", "c"}, fired)
	require.Equal(t, time.Duration(3), q.Next())
	q.Fire(9, func(name string) { fired = append(fired, name) })
	require.Equal(t, []string{"d"}, fired[4:], "an earlier deadline replaces a later one")
}
