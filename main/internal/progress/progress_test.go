package progress

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
)

func TestTerminalRedrawsLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		n := 0
		s := screen.Screen{Writer: &out, Live: true, Width: func() int { return 21 }}
		m := Start(s, func(width int) string {
			n++
			return fmt.Sprintf("drawn %d times, width %d and more", n, width)
		})
		time.Sleep(drawInterval + time.Millisecond)
		m.Say("a line that stays\n")
		m.Stop()
		require.Equal(t, "drawn 1 times, widt…"+
			"\r\x1b[Kdrawn 2 times, widt…"+
			"\r\x1b[Ka line that stays\ndrawn 2 times, widt…"+
			"\r\x1b[K", out.String())
	})
}

func logOf(out *bytes.Buffer) screen.Screen {
	s := screen.Plain(out)
	s.Log = out
	return s
}

func TestTimedTaskShowsItsClockButNotInAText(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log, text bytes.Buffer
		defer StartTask(screen.Plain(&text), "building").Stop()
		piped := screen.Screen{Writer: &text, Log: &log, Width: func() int { return 0 }}
		m := Timed(piped, func() []string { return []string{"building", "", "half"} })
		time.Sleep(5 * time.Second)
		m.Stop()
		require.Equal(t, "building · 0:02 · half\nbuilding · 0:04 · half\n", log.String())
		require.Empty(t, text.String())
	})
}

func TestPipeGetsFewPlainLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		start := time.Now()
		m := Start(logOf(&out), func(int) string { return time.Since(start).String() })
		time.Sleep(time.Minute)
		m.Say("a line")
		time.Sleep(20 * time.Minute)
		m.Stop()
		require.Equal(t,
			"2s\n4s\n8s\n16s\n32s\na line\n1m4s\n2m8s\n4m16s\n8m32s\n13m32s\n18m32s\n",
			out.String())
	})
}

func TestPipeGetsNoLineTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		m := Start(logOf(&out), func(int) string { return "building …" })
		time.Sleep(time.Hour)
		m.Stop()
		require.Equal(t, "building …\n", out.String())
	})
}

func TestBar(t *testing.T) {
	require.Equal(t, "    ", Bar(4, 0))
	require.Equal(t, "██  ", Bar(4, 0.5))
	require.Equal(t, "██▌ ", Bar(4, 0.625))
	require.Equal(t, "████", Bar(4, 1))
	require.Equal(t, "████", Bar(4, 7))
	require.Equal(t, strings.Repeat(" ", 4), Bar(4, -1))
}
