package mr

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPiecesOfAFileAreDecodedAlike(t *testing.T) {
	for _, test := range []struct{ decodes, reversed bool }{
		{false, false}, {false, true}, {true, false}, {true, true},
	} {
		t.Run(fmt.Sprintf("%+v", test), func(t *testing.T) {
			t.Parallel()
			s := newSite(t, "a\nb\n")
			file := s.files[0]
			s.cfg.Files, s.cfg.Splits = nil, []Split{{{file, 0, 2}}, {{file, 2, 4}}}
			if test.reversed {
				slices.Reverse(s.cfg.Splits)
			}
			s.cfg.Journal = s.journal()
			run := func(app App) *Coordinator {
				c, server := s.serve()
				s.work(t.Context(), app)
				server.Close()
				require.True(t, c.Done())
				require.NoError(t, c.Close())
				return c
			}
			// decodeAs returns an app that decodes its first piece or not, and then the others.
			decodeAs := func(first, others bool) App {
				app, next := counting, first
				app.Decode = func(_ *Task, _ string, r *bufio.Reader) (text io.Reader, _ error) {
					if next {
						text = r
					}
					next = others
					return text, nil
				}
				return app
			}
			began, other, want := test.decodes, !test.decodes, "an earlier piece of "+file
			require.ErrorContains(t, run(decodeAs(began, other)).Err(), want, "within a run")
			require.ErrorContains(t, run(decodeAs(other, other)).Err(), want, "after resuming")

			c := run(decodeAs(began, began))
			require.NoError(t, c.Err())
			require.Equal(t, "a 1\nb 1\n", s.output())
			require.NotContains(t, c.Counters(), decodedPrefix+file)
		})
	}
}

func TestStreamingDecodesOnce(t *testing.T) {
	app := counting
	app.Decode = func(_ *Task, _ string, r *bufio.Reader) (io.Reader, error) {
		return io.MultiReader(strings.NewReader("decoded-"), r), nil
	}
	var mapped, reduced strings.Builder
	require.NoError(t, StreamMap(app, "f", strings.NewReader("a"), &mapped, io.Discard))
	require.NoError(t, StreamReduce(app, strings.NewReader(mapped.String()), &reduced, io.Discard))
	require.Equal(t, "decoded-a\t1\n", reduced.String())
}
