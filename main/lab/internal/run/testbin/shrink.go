package testbin

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
)

// ShrinkOptions configure [Binary.Shrink].
type ShrinkOptions struct {
	Budget time.Duration // wall time; 0 means the kit's default
	Dir    string        // where to write the case; "" means Binary.Traces
	Save   bool          // save it as a regression test
}

// Shrink runs a failing seed and shrinks its failure. The result's Shrunk is nil if that did not
// work.
func (b Binary) Shrink(ctx context.Context, test string, seed int64, opt ShrinkOptions) (Result,
	error) {
	b.Flags = append(slices.Clone(b.Flags), "-lab.shrink")
	if opt.Budget > 0 {
		b.Flags = append(b.Flags, fmt.Sprintf("-lab.budget=%v", opt.Budget))
	}
	if dir := cmp.Or(opt.Dir, b.Traces); dir != "" {
		b = b.Tracing(dir)
	}
	if opt.Save {
		b.Flags = append(b.Flags, "-lab.save")
	}
	result, _, err := b.RunSeed(ctx, test, seed)
	var marks []string
	if b.Code != "" {
		marks = append(marks, codeMark+b.Code)
	}
	if b.Module != "" && !opt.Save { // a saved case is committed, and moves with the module
		marks = append(marks, moduleMark+b.Module)
	}
	if b.Year != 0 {
		marks = append(marks, fmt.Sprint(yearMark, b.Year))
	}
	if b.Graded {
		marks = append(marks, gradedMark)
	}
	if b.Own {
		marks = append(marks, ownMark)
	}
	if b.Stalls {
		marks = append(marks, stallsMark)
	}
	if err == nil && marks != nil && result.Shrunk != nil && b.owns(result.Shrunk.File) {
		err = mark(result.Shrunk.File, strings.Join(marks, "\n"))
	}
	return result, err
}

// Replay runs a case. If the case can't be run, the result has no digest and the output says why.
func (b Binary) Replay(ctx context.Context, test, file string) (Result, Outcome, error) {
	run := b
	run.Flags = append(slices.Clone(b.Flags), "-lab.replay="+file)
	result, out, err := run.RunSeed(ctx, test, 1)
	parent, name := path.Split(test)
	if renamed := contract.Renamed(name); renamed != name && result.Replayed == "" {
		return b.Replay(ctx, parent+renamed, file)
	}
	return result, out, err
}
