package cli

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/frontpage"
	"6.824/main/lab/internal/labpages"
	"6.824/main/lab/internal/suites"
	"6.824/main/lab/internal/workspace"
)

// A recording says when the tours of a site are recorded.
type recording int

const (
	recordNever recording = iota
	recordNow
	recordOnDemand // see withTours
)

// sitePages returns the site's pages around the playground, by path. It is quick unless it records
// the tours now.
func sitePages(ctx context.Context, ws *workspace.Workspace, tours recording,
	lang words.Language) (map[string][]byte, error) {
	pages, err := labpages.All(ws.Catalog.Root, tours != recordNever, lang)
	if err != nil {
		return nil, err
	}
	pages["index.html"], err = frontpage.Front(lang, tours != recordNever)
	if err != nil || tours != recordNow {
		return pages, err
	}
	for _, path := range slices.Sorted(maps.Keys(frontpage.Recorded())) {
		if pages[path], err = recordPage(ctx, ws, path, lang); err != nil {
			return nil, err
		}
	}
	return pages, nil
}

// withTours adds the tours and the table to a site. It records each when a reader asks for it.
func withTours(ctx context.Context, rest http.Handler, lang words.Language) http.Handler {
	return frontpage.OnDemand(rest, lang, func(path string) ([]byte, error) {
		ws, err := workspace.InSourceTree(ctx, screen.Plain(io.Discard))
		if err != nil {
			return nil, err
		}
		defer ws.Close()
		return recordPage(ctx, ws, path, lang)
	})
}

// recordPage makes one of the site's recorded pages.
func recordPage(ctx context.Context, ws *workspace.Workspace, path string,
	lang words.Language) (page []byte, err error) {
	if path == frontpage.Table {
		page, err = tablePage(ctx, ws, lang)
	} else {
		var lab suites.Suite
		if lab, err = tourNamed(ctx, ws, frontpage.Recorded()[path]); err == nil {
			page, err = tourPage(ctx, ws, lab, lang)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return frontpage.WayBack(page)
}

// tablePage measures the protocols with four replicas, the fewest with which all of them run, and
// with seven, where tolerating a third differs from tolerating a minority.
func tablePage(ctx context.Context, ws *workspace.Workspace, lang words.Language) ([]byte, error) {
	defer progress.Start(ws.Out, func(int) string { return "measuring the protocols …" }).Stop()
	file := filepath.Join(ws.Scratch, "table.html")
	_, err := ws.Tool.In(ws.Catalog.Root).Output(ctx, "run", "./"+agreementDir, "-n", "4,7",
		"-lang", string(lang), "-o", file)
	if err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}
