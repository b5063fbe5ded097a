package bubble

import (
	"context"
	"runtime/debug"
	"runtime/pprof"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHeaderIsParsed(t *testing.T) {
	const status = "[sleep (durable), 2 minutes, locked to thread, synctest bubble 1"
	for _, header := range []string{
		`goroutine 7 ` + status + `] {actor: a, lab: "seed 1"}:`,
		`goroutine 7 gp=0xc0 m=nil ` + status + `] {actor: a, lab: "seed 1"}:`,
	} {
		g, ok := parseGoroutine(header)
		require.True(t, ok, header)
		require.Equal(t, goroutine{id: "7", state: "sleep", isDurablyBlocked: true, text: header,
			bubble: "synctest bubble 1", labels: map[string]string{"actor": "a", "lab": "seed 1"}},
			g)
	}
}

func TestUnknownHeaderIsRefused(t *testing.T) {
	for _, header := range []string{
		"", "thread 7 [sleep]:", "goroutine 7 (sleep):", "goroutine 7 [sleep] (lab: a):",
		"goroutine 7 [sleep] {lab=a}:", "goroutine 7 [sleep] {lab: a b}:",
		`goroutine 7 [sleep] {lab: "a`,
	} {
		_, ok := parseGoroutine(header)
		require.False(t, ok, header)
	}
}

func TestAnyLabelIsReadBack(t *testing.T) {
	labelTracebacks()
	for _, word := range []string{
		"plain/a_1.2", "", "a b", "客户 😀", "a\n\nb\x00", `"\`,
		`a, lab: b`, `] {`, ` labels:{`, "}]:",
	} {
		pprof.Do(t.Context(), pprof.Labels(word, "value", RunLabel, word), func(context.Context) {
			stack := string(debug.Stack())
			g, ok := parseGoroutine(stack)
			require.True(t, ok, stack)
			require.Equal(t, map[string]string{word: "value", RunLabel: word}, g.labels)
			require.Equal(t, word, FirstLabel("panic: lab: no\n\n"+stack))
		})
	}
}
