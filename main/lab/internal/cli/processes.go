package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"6.824/main/internal/killed"
	"6.824/main/internal/progress"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// fallBack runs a MapReduce as real processes, and says why.
func (r *seedRun) fallBack(ctx context.Context, real *workspace.NeedsProcessesError) error {
	fmt.Fprintln(r.out, "mr runs as real processes, without seeds:", real.Why)
	return r.runProcesses(ctx, real.Code)
}

// catchUp runs the MapReduce that a run of several labs has skipped, if real processes can.
func (r *seedRun) catchUp(ctx context.Context) report.Processes {
	if r.ws.Unsimulated == nil {
		return 0
	}
	result := report.ProcessesPass
	if err := r.fallBack(ctx, r.ws.Unsimulated); errors.Is(err, errFailed) {
		result = report.ProcessesFail
	} else if err != nil { // so it stays skipped
		fmt.Fprintln(r.out, "mr:", err)
		return 0
	}
	r.ws.UnskipMapReduce()
	return result
}

// runProcesses runs the course's tests of the MapReduce in code as processes in real time, and
// prints their output. There are no seeds, and nothing to shrink.
func (r *seedRun) runProcesses(ctx context.Context, code string) error {
	ws, err := workspace.InSourceTree(ctx, r.out)
	if err != nil {
		return err
	}
	defer ws.Close()
	o, err := r.what.BuildProcesses(ctx, ws, code, r.race)
	if err != nil {
		return err
	}
	test := o.Scenarios[0].Test
	meter := progress.Doing(ws.Out, ws.Out.Say("running mr as real processes"))
	show := func(line string) {
		line = strings.TrimSpace(line)
		if !strings.HasPrefix(line, "=== ") {
			meter.Say("%s", strings.Replace(line, test+"/", "", 1))
		}
	}
	err = o.Binary.Verbose(ctx, test, show)
	if errors.Is(err, testbin.ErrDisturbed) {
		meter.Say("%s", ws.Out.Say("a process was ended from outside, so the tests run again"))
		_ = killed.Pause(ctx, killed.Attempts-1) // the next run ends at once if ctx has
		err = o.Binary.Verbose(ctx, test, show)
	}
	meter.Stop()
	if ctx.Err() != nil {
		return errInterrupted
	} else if err != nil {
		return errFailed
	}
	if !o.Binary.Race {
		fmt.Fprintln(ws.Out, report.RacesUnseen(r.out))
	}
	return nil
}
