package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"time"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/workspace"
)

// A soak is one run of the command. The flags in main describe its settings.
type soak struct {
	out screen.Screen

	fixed, fresh, plain, settings int
	firstFresh                    int64
	scenarios                     regexp.Regexp
	stalls                        bool
	timeLimit, budget             time.Duration
	jobs                          int

	seeds    int           // the number of seeds that have run
	spent    time.Duration // the CPU time of those seeds
	failures []string      // a command that repeats each distinct failure
}

// run soaks the solutions that the arguments name, or all if there are none. The error says why
// seeds could not be run.
func (s *soak) run(ctx context.Context, args []string) (err error) {
	if s.jobs < 1 || min(s.fixed, s.fresh, s.plain, s.settings) < 0 {
		return errors.New("-jobs must be positive, and no number of seeds may be negative")
	}
	if s.budget < 0 || s.timeLimit < 0 {
		return errors.New("-each and -for must not be negative")
	}
	if s.firstFresh == 0 {
		s.firstFresh, err = seedOfCommit(ctx)
		if err != nil {
			return err
		}
	}
	ws, err := workspace.InSourceTree(ctx, s.out)
	if err != nil {
		return err
	}
	defer ws.Close()
	solutions, err := findSolutions(ctx, ws, args)
	if err != nil {
		return err
	}

	fmt.Fprintf(s.out, "The fresh seeds begin at %d. For the same ones: -first=%[1]d\n",
		s.firstFresh)
	var notRun []error // One solution that can't be run must not cost the others their seeds.
	for _, sol := range inOrder(s, solutions) {
		switch {
		case !s.soaksScenarios(sol) && !s.drawsSettings(sol):
		case s.timeIsUp():
			fmt.Fprintln(s.out, "no time is left for", sol.Name)
		default:
			if err := s.runSolution(ctx, sol); err != nil {
				notRun = append(notRun, fmt.Errorf("%s: %w", sol.Name, err))
			}
		}
	}

	fmt.Fprintf(s.out, "\nseeds: %d; distinct failures: %d; CPU time: %v\n",
		s.seeds, len(s.failures), s.spent.Round(time.Second))
	for _, command := range s.failures {
		fmt.Fprintln(s.out, "FAIL", command)
	}
	if s.seeds == 0 {
		notRun = append(notRun, errors.New("no seed has run"))
	}
	return errors.Join(notRun...)
}

func (s *soak) soaksScenarios(sol solution) bool {
	return !sol.isSmall() && s.fixed+s.fresh+s.plain > 0
}

func (s *soak) drawsSettings(sol solution) bool { return sol.takesSettings() && s.settings > 0 }

// timeIsUp counts only the CPU time of seeds, so that a slow build can't crowd them out.
func (s *soak) timeIsUp() bool { return s.timeLimit > 0 && s.spent > s.timeLimit }

// inOrder returns work in the order in which it runs. Under a time limit, that is drawn from the
// first fresh seed, so that each commit gets to other scenarios.
func inOrder[T any](s *soak, work []T) []T {
	if s.timeLimit > 0 {
		r := rand.New(rand.NewPCG(uint64(s.firstFresh), 0))
		r.Shuffle(len(work), func(i, j int) { work[i], work[j] = work[j], work[i] })
	}
	return work
}
