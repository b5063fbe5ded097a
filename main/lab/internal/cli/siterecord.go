package cli

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/frontpage"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/workspace"
)

// Some pages of the web site show real test runs or measurements. They are recorded from the
// current code, and then cached.

// recordPage makes the recorded page at path, and adds a link back to the front page. The page is
// either a lab's tour, or the table that compares the agreement protocols.
func recordPage(ctx context.Context, ws *workspace.Workspace, path string,
	status *site.Progress) ([]byte, error) {
	if path == frontpage.TablePath {
		status.Set(site.Step{Activity: site.Measuring})
		page, err := measureProtocols(ctx, ws)
		if err != nil {
			return nil, err
		}
		return frontpage.AddHomeLink(page)
	}

	lab, err := findLabWithTour(ctx, ws, frontpage.RecordedPages()[path])
	if err != nil {
		return nil, err
	}
	page, err := renderTour(ctx, ws, lab, "", status)
	if err != nil {
		return nil, err
	}
	return frontpage.AddHomeLink(page)
}

// measureProtocols returns an HTML page that compares the agreement protocols.
func measureProtocols(ctx context.Context, ws *workspace.Workspace) ([]byte, error) {
	// Four is the smallest cluster in which all protocols run. With seven replicas, tolerating a
	// faulty third differs from tolerating a faulty minority.
	const clusterSizes = "4,7"

	file := filepath.Join(ws.Scratch, "table.html")
	err := runAgreementCommand(ctx, ws, "-n", clusterSizes, "-lang", "en", "-o", file)
	if err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}

// runAgreementCommand runs the command "agreement". An installed lab uses the executable that was
// installed with it. Otherwise the command runs from source.
func runAgreementCommand(ctx context.Context, ws *workspace.Workspace, args ...string) error {
	executable := home.FindInstalledCommand(ctx, ws.Tool, "agreement")
	if executable == "" || !home.IsCached(ws.Catalog.Root) {
		goArgs := append([]string{"run", "./" + agreementDir}, args...)
		_, err := ws.Tool.In(ws.Catalog.Root).Output(ctx, goArgs...)
		return err
	}

	// The command prints its own name on the page, where a local path must not appear.
	cmd := exec.CommandContext(ctx, executable, args...)
	cmd.Args[0] = "agreement"
	output, err := cmd.CombinedOutput()
	if err != nil {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		return fmt.Errorf("agreement: %w\n%s", err, output)
	}
	return nil
}
