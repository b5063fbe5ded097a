package workspace

import "6.824/main/internal/progress"

// ShowBuild shows how far the build of something is, until the caller stops the meter.
func (ws *Workspace) ShowBuild(what string) *progress.Meter {
	return progress.Timed(ws.Out, func() []string {
		return []string{ws.Out.Say("building %s", what), ws.Compiling()}
	})
}

// Compiling says how far the compiler is, "" if it does not run.
func (ws *Workspace) Compiling() string {
	begun, atMost := ws.compiling.Packages()
	if begun == 0 {
		return ""
	}
	return ws.Out.Say("compiling package %d of at most %d", begun, atMost)
}
