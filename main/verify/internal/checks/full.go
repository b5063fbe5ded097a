package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"
)

// progress is what make full has done, so that it can continue after a failure or a Ctrl-C.
type progress struct {
	Tree   string                   // see [runner.treeID]
	Passed map[string]time.Duration // by the step's name
}

// full runs all steps that have not yet passed on this tree, or else the steps that args name.
func (r *runner) full(ctx context.Context, steps []step, args []string) error {
	f := flag.NewFlagSet("full", flag.ExitOnError)
	f.BoolVar(&r.dry, "n", false, "list the steps, and run none")
	_ = f.Parse(args) // which exits after an error
	steps, err := named(steps, f.Args())
	if err != nil {
		return err
	}
	file := filepath.Join(r.root, stateDir, "progress.json")
	done, err := r.loadProgress(file)
	if err != nil {
		return err
	}
	defer r.summarize()
	if len(done.Passed) > 0 && f.NArg() == 0 {
		fmt.Fprintf(r.out, "Steps that have passed on these files are not run again. "+
			"To start anew, delete %s.\n", stateDir)
	}
	for _, s := range steps {
		s = s.inTier("full")
		if took, ok := done.Passed[s.name]; ok && f.NArg() == 0 {
			r.note(outcome{s, passedEarlier, took})
			continue
		}
		o, err := r.run(ctx, s)
		if err != nil {
			return err
		}
		switch o.verdict {
		case passed:
			done.Passed[s.name] = o.took
		case failed:
			delete(done.Passed, s.name)
		default:
			continue
		}
		if err := done.save(file); err != nil {
			return err
		}
	}
	return nil
}

// loadProgress returns the progress in a file. If that is missing, damaged or about another tree,
// all steps must run.
func (r *runner) loadProgress(file string) (*progress, error) {
	tree, err := r.treeID()
	if err != nil {
		return nil, err
	}
	var p progress
	text, _ := os.ReadFile(file)
	if json.Unmarshal(text, &p) != nil || p.Tree != tree || p.Passed == nil {
		p = progress{tree, map[string]time.Duration{}}
	}
	return &p, nil
}

func (p *progress) save(file string) error {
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
