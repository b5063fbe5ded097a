package mutants

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"6.824/main/lab/internal/run/testbin"
)

// shrinkFailure minimizes the failure that killed a mutant, and saves it as a replayable case
// file. It records in verdict whether the case replays identically, and whether the unmutated
// reference implementation passes it.
func (t *Tester) shrinkFailure(
	ctx context.Context, binary testbin.Binary, test string, verdict *Verdict,
) error {
	options := *t.Shrink
	options.Dir = filepath.Join(options.Dir, verdict.Mutant.baseName())
	result, err := binary.Shrink(ctx, test, verdict.Failure.Seed, options)
	if err != nil || result.Shrunk == nil {
		return err
	}
	caseFile := result.Shrunk.File
	if err := testbin.SetCaseMutant(caseFile, verdict.Mutant.File); err != nil {
		return err
	}
	verdict.Shrunk = result.Shrunk
	verdict.Failure.ReplaceReport(result)

	withMutant, err := replayCase(ctx, binary, test, caseFile)
	if err != nil {
		return err
	}
	verdict.ReplayDiffers = withMutant.Digest != result.Shrunk.Digest

	withReference, err := replayCase(ctx, t.Reference, test, caseFile)
	verdict.ReferenceFails = !withReference.OK
	return err
}

// replayCase runs a case file. If the binary rejects the case, the error holds the binary's
// output.
func replayCase(
	ctx context.Context, binary testbin.Binary, test, caseFile string,
) (testbin.Result, error) {
	result, outcome, err := binary.Replay(ctx, test, caseFile)
	if err != nil {
		return result, err
	}
	if result.Digest == "" { // Every run has a digest, so the case did not run.
		return result, fmt.Errorf("%s: %s", caseFile, strings.TrimSpace(outcome.Output))
	}
	return result, nil
}
