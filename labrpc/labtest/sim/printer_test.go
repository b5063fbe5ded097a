package sim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/trace"
)

func TestPrintedLinesAreBounded(t *testing.T) {
	var lines []Event
	var written strings.Builder
	scenario := func(w *World) {
		out := Printing(Printing(&written))
		w.AddMachine("talker/0", func(*Process) func() {
			fmt.Fprintln(out, strings.Repeat("ä", 1000))
			fmt.Fprint(out, strings.Repeat("flood\n", lineBurst+9))
			go func() {
				time.Sleep(time.Second)
				fmt.Fprint(out, "last\x07\rwords")
				time.Sleep(2 * time.Second)
				fmt.Fprintln(out, "after its death")
			}()
			return func() {}
		}).Start()
		w.Sleep(2 * time.Second)
		w.Machine("talker/0").Crash(disk.Lose)
		w.Sleep(2 * time.Second)
	}
	c := Config{Seed: 1, Limit: time.Minute, Patience: time.Minute}
	unseen := Run(t, c, scenario)
	require.Equal(t, lineBurst+9, strings.Count(written.String(), "flood"))
	c.Shown = func(e Event) {
		if e.Text == trace.Printed {
			lines = append(lines, e)
		}
	}
	require.Equal(t, unseen.Digest, Run(t, c, scenario).Digest)
	require.Equal(t, lineBurst+1, len(lines))
	require.Equal(t, strings.Repeat("ä", maxLineBytes/2)+"…", lines[0].State)
	last := lines[lineBurst]
	require.Equal(t, []any{"talker/0", time.Second, "(10 left out) last words"},
		[]any{last.Node, last.At, last.State})
}
