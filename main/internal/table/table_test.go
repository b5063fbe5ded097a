package table_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
	"6.824/main/internal/table"
)

func sample() *table.Table {
	t := table.New(table.Column{Header: "scenario", MinWidth: 10},
		table.Column{Header: "seeds", AlignRight: true}, table.Column{Header: "verdict"})
	t.AddRow("TestElectionWithAVeryLongName", 1000, table.Cell{Text: "ok", Style: screen.Good})
	t.AddRow("TestSmall", 7, "FAIL")
	t.AddRow("TestNone")
	return t
}

func TestColumnsLineUp(t *testing.T) {
	var out bytes.Buffer
	sample().Print(screen.Plain(&out))
	require.Equal(t, `scenario                       seeds  verdict
TestElectionWithAVeryLongName   1000  ok
TestSmall                          7  FAIL
TestNone
`, out.String())
}

func TestNarrowScreenShrinksColumns(t *testing.T) {
	var out bytes.Buffer
	s := screen.Plain(&out)
	s.Width = func() int { return 30 }
	sample().Print(s)
	require.Equal(t, `scenario        seeds  verdict
TestElectionW…   1000  ok
TestSmall           7  FAIL
TestNone
`, out.String())

	out.Reset()
	s.Width = func() int { return 5 } // impossible: columns shrink as far as they may
	sample().Print(s)
	require.Contains(t, out.String(), "TestElect…   1000  ok")
}

func TestNarrowScreenOmitsSpareColumns(t *testing.T) {
	tb := table.New(table.Column{Header: "name", MinWidth: 4},
		table.Column{Header: "seeds", AlignRight: true},
		table.Column{Header: "wall", AlignRight: true, Optional: true},
		table.Column{Header: "lost", AlignRight: true, Optional: true})
	tb.AddRow("TestElection", 10, "3 s", 77)
	for width, want := range map[int]string{
		0:  "name          seeds  wall  lost\nTestElection     10   3 s    77\n",
		25: "name    seeds  wall  lost\nTestE…     10   3 s    77\n",
		20: "name     seeds  wall\nTestEl…     10   3 s\n",
		11: "name  seeds\nTes…     10\n",
	} {
		var out bytes.Buffer
		s := screen.Plain(&out)
		s.Width = func() int { return width }
		tb.Print(s)
		require.Equal(t, want, out.String(), width)
	}
}

func TestColourHasNoWidth(t *testing.T) {
	var out bytes.Buffer
	s := screen.Plain(&out)
	s.Colour = true
	tb := table.New(table.Column{Header: "a", AlignRight: true}, table.Column{Header: "b"},
		table.Column{Header: "c"})
	tb.AddRow(table.Cell{Text: "1", Style: screen.Bad}, table.Cell{Text: "x", Style: screen.Good},
		"z")
	tb.AddRow("22", "yyy", "z")
	tb.Print(s)
	require.Contains(t, out.String(), " \x1b[1;31m1\x1b[0m  \x1b[32mx\x1b[0m    z\n22  yyy  z\n")
}
