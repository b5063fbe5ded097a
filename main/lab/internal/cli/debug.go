package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/debugger"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// maxStopEvents is how many events of the debugger's stop are listed.
const maxStopEvents = 6

// debugCase runs a case again in Delve, up to the event with the number at, or else to the
// failure. The directory traces has the trace of the case.
func debugCase(ctx context.Context, ws *workspace.Workspace, b testbin.Binary, test, file,
	traces string, at int) error {
	t, err := triage.ReadTraceIn(traces)
	if err != nil {
		return err
	}
	s := debugger.Session{Test: test, Case: file}
	if s.Stop, err = debugger.AtFailure(t); at >= 0 {
		s.Stop, err = debugger.AtEvent(t, at)
	}
	if err != nil {
		return err
	}
	if s.Binary, err = keepBinary(ws, b); err != nil {
		return err
	}
	out := ws.Out
	fmt.Fprintf(out, "\nFor VS Code, add this to the configurations in .vscode/launch.json:\n%s\n",
		s.Launch())
	fmt.Fprintf(out, "\nThe run stops just before %s.\n", trace.Stamp(s.Stop.At))
	for _, e := range s.Stop.Events[:min(maxStopEvents, len(s.Stop.Events))] {
		line := fmt.Sprintf("  event %d  %s", e.Seq, trace.Printable(e.What()))
		fmt.Fprintln(out, screen.Cut(line, report.Width))
	}
	if handler := s.Stop.Handler(); handler != "" {
		fmt.Fprintf(out, "In Delve, continue then enters %s.\n\n", handler)
	} else {
		fmt.Fprint(out, "In Delve, type break FILE:LINE, and then continue.\n\n")
	}
	var terminal io.Writer = out
	if out.Live {
		terminal = os.Stdout // Delve edits its line only on a terminal
	}
	return s.Run(ctx, os.Stdin, terminal)
}

// keepBinary moves a binary to the traces, where an editor finds it after lab has ended.
func keepBinary(ws *workspace.Workspace, b testbin.Binary) (testbin.Binary, error) {
	if err := os.MkdirAll(ws.Traces, 0o755); err != nil {
		return b, err
	}
	built := b.Path
	b.Path = filepath.Join(ws.Traces, "debug.test")
	if strings.HasPrefix(b.Dir, ws.Scratch) {
		b.Dir = ws.Traces
	}
	return b, os.Rename(built, b.Path) // both are in the temporary directory
}
