package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

// progress has the steps whose last run has passed, by name, so that make full can continue after
// a failure, a change or a Ctrl-C.
type progress map[string]pass

// A pass is a run of a step that has passed.
type pass struct {
	Tree  string // see [runner.treeID]
	Ended time.Time
	Took  time.Duration
}

// full runs all steps that have not yet passed on this tree, or else the steps that args name.
func (r *runner) full(ctx context.Context, steps []step, args []string) error {
	f := flag.NewFlagSet("full", flag.ExitOnError)
	f.BoolVar(&r.dry, "n", false, "list the steps, and run none")
	// One step alone leaves cores idle while it links, or waits for a browser or a server.
	jobs := f.Int("jobs", 2, "run `N` steps at a time")
	_ = f.Parse(args) // which exits after an error
	if *jobs < 1 {
		return errors.New("full: -jobs must be at least 1")
	}
	steps, err := named(steps, f.Args())
	if err != nil {
		return err
	}
	steps = withoutRepeats(steps)
	tree, err := r.treeID()
	if err != nil {
		return err
	}
	file := filepath.Join(r.root, stateDir, "progress.json")
	done := loadProgress(file)
	defer r.summarize(time.Now())
	if f.NArg() == 0 {
		steps = r.due(steps, done, tree)
	}

	if r.dry {
		*jobs = 1 // which keeps the order
	}
	r.quiet = min(*jobs, len(steps)) > 1
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(*jobs)
	var mu sync.Mutex // guards done
	for _, s := range steps {
		workers.Go(func() error {
			o, err := r.run(ctx, s.inTier("full"))
			if err != nil || o.verdict != passed && o.verdict != failed {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			delete(done, s.name)
			if o.verdict == passed {
				done[s.name] = pass{tree, time.Now(), o.took}
			}
			return done.save(file)
		})
	}
	return workers.Wait()
}

// withoutRepeats returns each step once, and none that another of them repeats.
func withoutRepeats(steps []step) (once []step) {
	for _, s := range steps {
		repeats := func(o step) bool { return o.name == s.repeatedBy }
		isSame := func(o step) bool { return o.name == s.name }
		if !slices.ContainsFunc(steps, repeats) && !slices.ContainsFunc(once, isSame) {
			once = append(once, s)
		}
	}
	return once
}

// due returns the steps that must still pass on a tree. Those that have passed on another tree
// come last, the latest at the end.
func (r *runner) due(steps []step, done progress, tree string) (due []step) {
	for _, s := range steps {
		if p := done[s.name]; p.Tree == tree {
			r.note(outcome{s.inTier("full"), passedEarlier, p.Took})
		} else {
			due = append(due, s)
		}
	}
	if len(r.outcomes) > 0 {
		r.printf("Steps that have passed on these files are not run again. "+
			"To start anew, delete %s.\n", stateDir)
	}
	slices.SortStableFunc(due,
		func(a, b step) int { return done[a.name].Ended.Compare(done[b.name].Ended) })
	return due
}

// loadProgress returns the progress in a file. If that is missing or damaged, all steps must run.
func loadProgress(file string) (p progress) {
	text, _ := os.ReadFile(file)
	if json.Unmarshal(text, &p) != nil || p == nil {
		return progress{}
	}
	return p
}

func (p progress) save(file string) error {
	text, err := json.Marshal(p)
	if err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o644)
}

// treeID returns a hash of Go's version and of all files that git does not ignore, committed or
// not.
func (r *runner) treeID() (string, error) {
	names, err := r.gitFiles("ls-files", "-z", "--cached", "--others", "--exclude-standard")
	if err != nil {
		return "", err
	}
	slices.Sort(names)
	hash := sha256.New()
	fmt.Fprintln(hash, runtime.Version())
	for _, name := range names {
		if text, err := os.ReadFile(filepath.Join(r.root, name)); err == nil { // or it is deleted
			fmt.Fprintf(hash, "%q %x\n", name, sha256.Sum256(text))
		}
	}
	return fmt.Sprintf("%x", hash.Sum(nil)), nil
}
