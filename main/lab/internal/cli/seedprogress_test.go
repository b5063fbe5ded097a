package cli

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/lang/zh"
	"6.824/main/lab/internal/run/runner"
)

func TestWatchLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSeedProgress([]runner.Job{{Seeds: 1000}, {Seeds: 500}}, screen.Plain(nil))
		time.Sleep(2 * time.Second)
		w.update(runner.Snapshot{Remaining: 1000},
			runner.Snapshot{Done: 300, Remaining: 700, Virtual: time.Hour, Lost: 12345})
		// it stopped
		w.update(runner.Snapshot{Remaining: 500},
			runner.Snapshot{Done: 20, Failed: 1, Remaining: 0})
		const facts = "0:02 · 320/1,020 seeds · 1 failure · 160 seeds/s · 3,600 virtual s · " +
			"12,345 messages lost"
		require.Equal(t, facts, w.line(0))
		require.Equal(t, facts, w.line(80), "no room for a bar")
		w.label = "part 2C"
		require.Contains(t, w.line(0), "0:02 · part 2C · 320/1,020 seeds")
		w.label = ""
		require.Equal(t, "[██▌     ] "+facts, w.line(len([]rune(facts))+11))
		w.out.Words = zh.For("zh")
		require.NotRegexp(t, "[a-z]", w.line(0))
		require.Equal(t, 110, screen.Columns(w.line(110)), "the bar fills the line")

		w.out.Words = nil
		w.setFirstFailure("two leaders")
		require.Equal(t, "0:02 · 320/1,020 seeds · 1 failure (Ctrl-C to see): two leaders",
			w.line(0))
	})
}
