package main

import (
	"context"
	"fmt"
	"os/exec"

	"6.824/labrpc/labtest/shell"
)

// runWithStalls runs a batch with the lab command, since only that can instrument the code. All
// seeds that fail count as one failure, whose report has lab's commands for them.
func (bin binary) runWithStalls(ctx context.Context, b batch) (outcome, error) {
	args := []string{"run", "./main/lab", "run", "./" + b.dir + "/" + b.test, "-stalls", "-jobs=1",
		"-shrink=false", fmt.Sprint("-seed=", b.first), fmt.Sprint("-seeds=", b.seeds)}
	if b.faults != "" {
		args = append(args, "-inject="+b.faults)
	}
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = bin.root
	p, err := execute(ctx, cmd)
	o := outcome{cpu: p.cpu}
	if !p.succeeded {
		o.failures = []failure{{"go " + shell.Join(args...), p.output}}
	}
	return o, err
}
