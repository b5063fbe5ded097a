package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// defaultBudget leaves a margin to CI's limit of 25 minutes for a step that takes longer than
	// expected.
	defaultBudget = 24 * time.Minute
	// recent is how much older than HEAD a commit may be and count as one of the latest.
	recent = 24 * time.Hour
)

// ci runs the gate, and then as many of the long steps as fit into the budget.
func (r *runner) ci(ctx context.Context, gate, long []step, args []string) error {
	f := flag.NewFlagSet("ci", flag.ExitOnError)
	since := f.String("since", "", "prefer the long steps for what has changed since this "+
		"`revision` (default: the last commit that is a day older than HEAD)")
	rotation := f.Int("rotation", -1,
		"begin the long steps with the `N`th (default: the number of commits)")
	budget := f.Duration("budget", defaultBudget,
		"start no long step that is expected to end after this `time`")
	f.BoolVar(&r.dry, "n", false, "list the steps in their order, and run none")
	_ = f.Parse(args) // which exits after an error
	if f.NArg() > 0 {
		return fmt.Errorf("ci: unexpected argument %q", f.Arg(0))
	}
	p, err := r.plan(gate, long, *since, *rotation)
	if err != nil {
		return err
	}

	defer r.summarize(time.Now())
	var took, expected time.Duration
	for _, s := range p.required {
		o, err := r.run(ctx, s)
		if err != nil {
			return err
		}
		took, expected = took+o.took, expected+s.takes
	}
	// The gate shows how much slower this machine is than the one that the steps were timed on.
	slowness := max(1, float64(took)/float64(expected))
	spare := *budget - took
	if r.failed() {
		spare = 0 // the verdict is in
	}
	// A large change touches everything. Once the touched steps have had two thirds of the time,
	// the rest of them go behind the rotation.
	queue, planned := slices.Concat(p.touched, p.others), time.Duration(0)
	for i, share := 0, spare*2/3; i < len(queue); i++ {
		s := queue[i]
		expected := time.Duration(slowness * float64(s.takes))
		switch {
		case expected > spare:
			r.note(outcome{step: s, verdict: left})
		case i < len(p.touched) && planned >= share:
			queue = append(queue, s)
		default:
			o, err := r.run(ctx, s)
			if err != nil {
				return err
			}
			spare, planned = spare-o.took, planned+expected
		}
	}
	return nil
}

// A plan is the order of CI's steps.
type plan struct {
	required []step
	touched  []step // by the latest changes
	others   []step
}

// plan sorts the steps by what has changed since a revision. The long ones begin at the rotation's
// place. It prints the flags that give this plan again.
func (r *runner) plan(gate, long []step, since string, rotation int) (p plan, err error) {
	if since == "" {
		if since, err = r.beforeLatestCommits(); err != nil {
			return p, err
		}
	}
	if rotation < 0 {
		if rotation, err = r.gitNumber("rev-list", "--count", "HEAD"); err != nil {
			return p, err
		}
	}
	changed, err := r.gitFiles("diff", "-z", "--name-only", "--no-renames", since, "--")
	if err != nil {
		return p, err
	}
	for i, s := range slices.Concat(gate, long) {
		switch touched := slices.ContainsFunc(changed, s.covers); {
		case i < len(gate) && (touched || len(s.inputs) == 0):
			p.required = append(p.required, s)
		case touched:
			p.touched = append(p.touched, s)
		default:
			p.others = append(p.others, s)
		}
	}
	fmt.Fprintf(r.out, "The latest changes touch %d long steps. "+
		"For the same order: .ci/run -since %s -rotation %d\n", len(p.touched), since, rotation)
	return plan{p.required, rotate(p.touched, rotation), rotate(p.others, rotation)}, nil
}

func rotate(steps []step, by int) []step {
	first := by % max(len(steps), 1)
	return slices.Concat(steps[first:], steps[:first])
}

// beforeLatestCommits returns the last commit that is not [recent], or else the first one.
func (r *runner) beforeLatestCommits() (string, error) {
	head, err := r.gitNumber("log", "-1", "--format=%ct")
	if err != nil {
		return "", err
	}
	before := time.Unix(int64(head), 0).Add(-recent).Format(time.RFC3339)
	old, err := r.git("log", "-1", "--format=%h", "--first-parent", "--before="+before)
	if err != nil {
		return "", err
	}
	first, err := r.git("log", "-1", "--format=%h", "--first-parent", "--max-parents=0")
	return cmp.Or(old, first), err
}

func (r *runner) gitNumber(args ...string) (int, error) {
	out, err := r.git(args...)
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimSpace(out))
}
