package workspace

import "6.824/main/internal/progress"

// ShowBuild displays the progress of building the named target, until the caller stops the
// returned meter.
func (ws *Workspace) ShowBuild(target string) *progress.Meter {
	return progress.Timed(ws.Out, func() []string {
		return []string{ws.Out.Say("building %s", target), ws.CompileStatus()}
	})
}

// CompileStatus returns a status such as "compiling package 12 of at most 80", in the user's
// language. It returns "" if no package is being compiled.
func (ws *Workspace) CompileStatus() string {
	started, atMost := ws.buildProgress.Packages()
	if started == 0 {
		return ""
	}
	return ws.Out.Say("compiling package %d of at most %d", started, atMost)
}
