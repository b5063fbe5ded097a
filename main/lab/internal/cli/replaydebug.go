package cli

import (
	"context"
	"fmt"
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

// startDebugger implements "lab replay -debug". It runs the case a second time, under Delve, and
// returns when the user quits Delve.
func startDebugger(ctx context.Context, ws *workspace.Workspace, binary testbin.Binary,
	saved caseFile, stop debugger.Stop) error {
	binary, err := preserveBinary(ws, binary)
	if err != nil {
		return err
	}
	session := debugger.Session{
		Binary: binary,
		Test:   saved.header.Test,
		Case:   saved.path,
		Stop:   stop,
	}

	out := ws.Out
	printDebuggerInstructions(out, session)
	if out.Live {
		// out is a terminal. Bypass its wrapper, because Delve supports line editing only if it
		// writes directly to the terminal.
		return session.Run(ctx, os.Stdin, os.Stdout)
	}
	return session.Run(ctx, os.Stdin, out)
}

// findDebuggerStop reads the trace in traceDir, and returns the point at which the debugger should
// stop. event is an event number, or [stopAtFailure].
func findDebuggerStop(traceDir string, event int) (debugger.Stop, error) {
	run, err := triage.ReadTraceIn(traceDir)
	if err != nil {
		return debugger.Stop{}, err
	}
	if event == stopAtFailure {
		return debugger.AtFailure(run)
	}
	return debugger.AtEvent(run, event)
}

// preserveBinary moves a test binary out of the scratch directory, which is deleted when lab
// exits, so that an editor can still launch the binary later. The destination is the trace
// directory, which is kept. It returns binary with its paths updated.
func preserveBinary(ws *workspace.Workspace, binary testbin.Binary) (testbin.Binary, error) {
	if err := os.MkdirAll(ws.Traces, 0o755); err != nil {
		return testbin.Binary{}, err
	}

	// Both paths are in the temporary directory, so the rename stays within one file system.
	newPath := filepath.Join(ws.Traces, "debug.test")
	if err := os.Rename(binary.Path, newPath); err != nil {
		return testbin.Binary{}, err
	}

	binary.Path = newPath
	if strings.HasPrefix(binary.Dir, ws.Scratch) {
		binary.Dir = ws.Traces // The working directory must outlive lab too.
	}
	return binary, nil
}

// printDebuggerInstructions prints a launch configuration for VS Code, the events at which the
// session stops, and how to continue from there.
func printDebuggerInstructions(out screen.Screen, session debugger.Session) {
	const maxEvents = 6

	fmt.Fprintf(out, "\nFor VS Code, add this to the configurations in .vscode/launch.json:\n%s\n",
		session.LaunchConfig())

	stop := session.Stop
	fmt.Fprintf(out, "\nThe run stops just before %s.\n", trace.Stamp(stop.At))
	for _, event := range stop.Events[:min(maxEvents, len(stop.Events))] {
		line := fmt.Sprintf("  event %d  %s", event.Seq, trace.Printable(event.What()))
		fmt.Fprintln(out, screen.Truncate(line, report.Width))
	}

	if handler := stop.Handler(); handler != "" {
		fmt.Fprintf(out, "In Delve, continue then enters %s.\n\n", handler)
	} else {
		fmt.Fprint(out, "In Delve, type break FILE:LINE, and then continue.\n\n")
	}
}
