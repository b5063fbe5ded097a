package quote_test

import (
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/internal/quote"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
)

func TestAMomentLongBeforeTheFailureCanBeQuoted(t *testing.T) {
	t.Cleanup(func() { quote.Asked = nil })
	for at, want := range map[time.Duration]string{
		time.Second:     `a ran this in the step that "seen" describes: 20 21`,
		2 * time.Second: "",
	} {
		quote.Asked = &contract.Moment{Node: "a", At: at}
		require.Equal(t, want, quoted(t, func(w *sim.World, c code, do func(int)) {
			w.Sleep(time.Second - w.Now())
			onServer(w, func() {
				c.decide(20, "data", false)
				c.pass(21, stalls.Write, "data")
				c.pass(22, stalls.Write, "waiters")
			})
			onServer(w, func() { c.pass(23, stalls.Write, "copy") })
			w.Sleep(5 * time.Second)
			do(1)
			w.Violate("values", "", "wrong")
		}))
	}
}

func TestAConstructorThatOverwritesRestoredStateIsQuoted(t *testing.T) {
	require.Contains(t, quoted(t, func(w *sim.World, c code, do func(int)) {
		w.Machine("a").Crash(disk.Keep)
		w.Machine("a").Start()
		c.note(22, stalls.Write, "other").Func = "StartServer"
		c.note(23, stalls.Write, "data").Func = "StartServer"
		onServer(w, func() {
			c.pass(20, stalls.Call, "Decode")
			c.pass(21, stalls.Write, "data")
			c.pass(22, stalls.Write, "other")
			c.pass(23, stalls.Write, "data")
		})
		do(0)
		w.Violate("values", "", "wrong")
	}), "a changed data after reading it back: 23")
}

func TestARestartIsQuotedOnlyIfThereWasStateToLose(t *testing.T) {
	for _, wrote := range []bool{false, true} {
		got := quoted(t, func(w *sim.World, c code, do func(int)) {
			c.note(6, stalls.Call, "Decode").Package = "raft"
			do(0)
			w.Sleep(time.Millisecond)
			if wrote {
				do(1)
			}
			w.Machine("a").Crash(disk.Keep)
			w.Machine("a").Start()
			do(1)
			w.Breach(sim.Breach{Check: "rule", Server: "a",
				Fields: []*regexp.Regexp{regexp.MustCompile("data")}})
		})
		require.Equal(t, wrote, regexp.MustCompile("read saved state back").MatchString(got), got)
	}
}
