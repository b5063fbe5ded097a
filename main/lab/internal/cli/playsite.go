package cli

import (
	"context"
	"fmt"
	"os"
	"slices"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/frontpage"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/workspace"
)

// redirectToPlayground is the front page of a site that has only the playground.
const redirectToPlayground = `<!doctype html><meta charset="utf-8"><title>6.824</title>` +
	`<meta http-equiv="refresh" content="0; url=` + site.Page + `">`

// A playSite is the web site that "lab play" serves.
type playSite struct {
	// server has the static files, and the jobs that build the other files on demand.
	server *site.Server
	// firstJob builds the WebAssembly program that the user will need first.
	firstJob *site.Job
}

// newReferenceSite returns the complete site, whose playground runs our reference solutions. Its
// first job builds the program for firstLab.
func newReferenceSite(ctx context.Context, firstLab *catalog.Lab,
	lang words.Language) (*playSite, error) {
	maker, err := newSiteMaker(ctx, lang)
	if err != nil {
		return nil, err
	}
	const withTours = true
	files, err := maker.staticFiles(ctx, withTours)
	if err != nil {
		return nil, err
	}

	// The playground is split into several programs, each of which contains a few labs.
	var jobs []*site.Job
	var firstJob *site.Job
	programPaths := map[string]string{}
	for name, labIDs := range catalog.Programs {
		job := maker.programJob(ctx, name)
		jobs = append(jobs, job)
		programPaths[name] = site.Program(name)
		if slices.Contains(labIDs, firstLab.ID) {
			firstJob = job
		}
	}
	for path := range frontpage.RecordedPages() {
		jobs = append(jobs, maker.recordedPageJob(ctx, path))
	}

	files[site.Manifest], err = site.ReferenceManifest(programPaths)
	if err != nil {
		return nil, err
	}
	waitingPage := func(status site.Status) ([]byte, error) {
		return frontpage.RenderPlaceholder(lang, status)
	}
	server := &site.Server{StaticFiles: files, Jobs: jobs, RenderPlaceholder: waitingPage}
	return &playSite{server: server, firstJob: firstJob}, nil
}

// newUserRaftSite returns a site that has only a playground for the user's Raft in codeDir.
func newUserRaftSite(ctx context.Context, codeDir string, lang words.Language) (*playSite, error) {
	root, err := home.Find(ctx)
	if err != nil {
		return nil, err
	}
	// Reject a directory without a Raft now, before the server starts.
	if _, err := workspace.ReadRaftSources(codeDir); err != nil {
		return nil, fmt.Errorf("-code %s: %w", codeDir, err)
	}

	files, err := site.PlaygroundFiles(root, []*catalog.Lab{catalog.StudentRaft}, lang)
	if err != nil {
		return nil, err
	}
	files["index.html"] = []byte(redirectToPlayground)
	files[site.Loader], err = site.ReadLoader(ctx, root)
	if err != nil {
		return nil, err
	}

	job := &site.Job{
		Name:  "your Raft",
		Paths: []string{site.Manifest, site.OwnProgram},
		Make: func(status *site.Progress) (site.Files, error) {
			return buildUserRaft(ctx, codeDir, status)
		},
	}
	server := &site.Server{StaticFiles: files, Jobs: []*site.Job{job}}
	return &playSite{server: server, firstJob: job}, nil
}

// buildUserRaft compiles the Raft in codeDir to WebAssembly. It returns the program, and a
// manifest with the matching source files, from which the page quotes.
func buildUserRaft(ctx context.Context, codeDir string, status *site.Progress) (site.Files,
	error) {
	ws, err := openJobWorkspace(ctx, status)
	if err != nil {
		return nil, err
	}
	defer ws.Close()

	sources, err := workspace.ReadRaftSources(codeDir)
	if err != nil {
		return nil, err
	}
	wasmPath, err := ws.BuildPlayground(ctx, codeDir, site.BrowserEnv...)
	if err != nil {
		return nil, err
	}
	wasm, err := os.ReadFile(wasmPath)
	if err != nil {
		return nil, err
	}
	manifest, err := site.StudentManifest(sources)
	if err != nil {
		return nil, err
	}
	return site.Files{site.OwnProgram: wasm, site.Manifest: manifest}, nil
}
