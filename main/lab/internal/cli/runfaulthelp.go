package cli

import (
	"context"
	"fmt"

	"6.824/labrpc/labtest/fault"
	"6.824/main/internal/screen"
)

// printFaultHelp answers "-inject help". If the command selects one lab, it lists the faults that
// this lab takes. Otherwise, or if the lab's code does not build, it lists all faults.
func (r *runCommand) printFaultHelp(ctx context.Context, operand string, out screen.Screen) error {
	help, err := r.faultHelp(ctx, operand, out)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		help = fmt.Sprintf("%s\nThis list is for all labs, because of an error: %v",
			fault.AddedHelp(), err)
	}
	fmt.Fprintln(out, help)
	return nil
}

// faultHelp builds the lab that the command selects, and asks its suite for the list of faults.
func (r *runCommand) faultHelp(ctx context.Context, operand string,
	out screen.Screen) (string, error) {
	r.subject.Arg = operand
	r.subject.Quiet = true
	if err := r.subject.Find(); err != nil {
		return "", err
	}
	if operand == "" && !r.subject.MayBeUserCode() {
		return fault.AddedHelp(), nil
	}

	ws, suites, err := r.subject.OpenToList(ctx, out)
	if err != nil {
		return "", err
	}
	defer ws.Close()
	if len(suites) != 1 || len(suites[0].Scenarios) == 0 {
		return fault.AddedHelp(), nil
	}
	return suites[0].Binary.FaultHelp(ctx, suites[0].Scenarios[0])
}
