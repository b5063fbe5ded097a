package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"6.824/main/internal/screen"
)

// preparePageDir creates the directory of -page, if there is one. It makes the path absolute,
// since a test binary runs in its package's directory.
func (o *runOptions) preparePageDir() error {
	if o.pageDir == "" {
		return nil
	}
	dir, err := filepath.Abs(o.pageDir)
	if err != nil {
		return err
	}
	o.pageDir = dir
	return os.MkdirAll(dir, 0o755)
}

// printPages says where the pages of -page are.
func (r *runCommand) printPages(out screen.Screen) {
	// The steps of an assignment may run a seed twice.
	pages := slices.Compact(slices.Sorted(slices.Values(r.pages)))
	switch {
	case len(pages) == 1:
		fmt.Fprintln(out, out.Say("page: %s", pages[0]))
	case len(pages) > 1:
		fmt.Fprintln(out, out.Say("pages: %s and %d more beside it", pages[0], len(pages)-1))
	case r.pageDir != "" && r.subject.InjectedFaults.Swept == "":
		fmt.Fprintln(out, out.Say("no seed has written a page"))
	}
}
