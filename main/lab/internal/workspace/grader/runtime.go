package grader

import (
	"context"

	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
)

// recordRuntime sets a.runtime to the runtime of built. It returns an error if other submissions of
// the class were graded on another one.
func (a *attempt) recordRuntime(ctx context.Context, built *BuildResult) error {
	// A go.mod can make the go command switch to a later version.
	goVersion, err := a.Tool.InGeneratedModule(a.buildDir).Output(ctx, "env", "GOVERSION")
	if err != nil {
		return err
	}
	isInClass := len(a.results.Header.Submissions) > 0
	if isInClass && goVersion != a.goVersion {
		return handin.Refuse("its go.mod asks for %s, but the class is graded with %s",
			goVersion, a.goVersion)
	}

	kind := grade.SeededRuntime
	switch {
	case built.ProcessReason != "":
		kind = grade.RealProcesses
	case built.Binary.StockRuntime:
		kind = grade.StockRuntime
		a.notes = append(a.notes, "it ran on Go's stock runtime, so a seed may not repeat")
	}
	a.runtime = grade.NewRuntime(goVersion, kind)
	if err := a.results.CheckRuntime(a.entry.Name, a.runtime); err != nil {
		return fatalError{error: err}
	}
	return nil
}
