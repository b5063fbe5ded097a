package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// A caseFile is a saved run that a test binary can replay. It lists the run's faults and client
// operations.
type caseFile struct {
	path   string
	header testbin.Case // identifies the test and the code that the case belongs to
}

// readCaseFile reads the header of the case at path. The test binary reads the rest.
func readCaseFile(path string) (caseFile, error) {
	header, err := testbin.ReadCase(path)
	return caseFile{path: path, header: header}, err
}

// isFromPlayground reports whether the case was saved in the playground, not by a test suite.
func (c caseFile) isFromPlayground() bool {
	return strings.HasPrefix(c.header.Name, play.CasePrefix) &&
		c.header.Package == play.CasePackage
}

// testBinary returns the binary that runs the case. If the case names a mutant (a patch with a
// deliberate bug), testBinary prints the mutant's name and builds a binary with the patch applied.
// Otherwise it returns the suite's binary.
func (c caseFile) testBinary(ctx context.Context, ws *workspace.Workspace,
	suite *workspace.BuiltSuite) (testbin.Binary, error) {
	if c.header.Mutant == "" {
		return suite.Binary, nil
	}

	known, err := mutants.Load(suite.MutantsDir())
	if err != nil {
		return testbin.Binary{}, err
	}
	i := mutants.Index(known, c.header.Mutant)
	if i < 0 {
		return testbin.Binary{}, fmt.Errorf("replay: %s: %s has no mutant %s any more",
			c.path, suite.Name, c.header.Mutant)
	}
	mutant := known[i]
	fmt.Fprintf(ws.Out, "with the mutant %s, which breaks: %s\n", mutant.Name, mutant.Breaks)

	meter := progress.StartTask(ws.Out, ws.Out.Say("building"))
	defer meter.Stop()
	tester := suite.MutantTester(ws)
	return tester.Binary(ctx, mutant)
}

// replay runs the case, and writes its trace to traceDir. It returns the result of the case, and
// the exit status and output of the test process. If the process started but did not run the case,
// the result's Replayed field is empty, and [caseFile.notRunError] explains why.
func (c caseFile) replay(ctx context.Context, binary testbin.Binary, traceDir string,
	out screen.Screen) (testbin.Result, testbin.Outcome, error) {
	meter := progress.StartTask(out, out.Say("replaying %s", c.header.Name))
	defer meter.Stop()
	return binary.WithTracing(traceDir).Replay(ctx, c.header.Test, c.path)
}

// notRunError returns an error that explains why a test process did not run the case. output is
// the output of that process.
func (c caseFile) notRunError(output string) error {
	// An error about the file's content begins with the file's path.
	for line := range strings.Lines(output) {
		if i := strings.Index(line, c.path); i >= 0 {
			return errors.New(strings.TrimSpace(line[i:]))
		}
	}
	if strings.Contains(output, "no tests to run") {
		return fmt.Errorf("%s: %s has no test %s any more", c.path, c.header.Package,
			c.header.Test)
	}
	return fmt.Errorf("%s did not run:\n%s", c.path, strings.TrimSpace(output))
}
