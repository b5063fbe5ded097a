package contract

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLongConditionIsWrappedBetweenItsOperands(t *testing.T) {
	operand := "args.LastLogTerm == rf.log[len(rf.log)-1].Term"
	f := Failure{Code: []Quote{{Heading: Verbatim("a decided:"), Lines: []SourceLine{
		{File: "a.go", Line: 1, Code: "if " + operand + " && " + operand + " || ok {",
			Remark: Verbatim("true")},
		{File: "a.go", Line: 2, Code: "x++"}}}}}
	require.Equal(t, "a decided:\n  a.go:1  if "+operand+" &&\n      "+operand+
		" || ok {  // true\n  a.go:2  x++", f.CodeIn(nil))
}

func TestRowsFitAndLoseNothing(t *testing.T) {
	for n := range 60 {
		l := SourceLine{File: "a.go", Line: 1, Code: strings.Repeat("f(x, y) ", n) + "{",
			Remark: Verbatim(strings.Repeat("why ", n) + "so")}
		rows := l.rows(nil)
		for _, row := range rows {
			require.LessOrEqual(t, len(row), codeWidth)
		}
		require.Equal(t, strings.Fields("a.go:1 "+l.Code+" // "+l.Remark.String()),
			strings.Fields(strings.Join(rows, " ")))
	}
}

func TestLinesOfTheTextAreNotShownAgain(t *testing.T) {
	f := Failure{Code: []Quote{{Heading: Verbatim("a waits:"), InText: true,
		Lines: []SourceLine{{File: "a.go", Line: 1, Code: "mu.Lock()"}}}}}
	require.Empty(t, f.CodeIn(nil))
}
