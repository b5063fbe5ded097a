package cli

import (
	"context"
	"maps"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/frontpage"
	"6.824/main/lab/internal/learn/labpages"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/workspace"
)

// prebuiltSiteDir is the location of the site in a release archive, relative to the directory of
// the lab executable.
const prebuiltSiteDir = "../site"

// A siteMaker makes the files of the web site for "lab play" and "lab site". There are three
// kinds:
//
//   - Static files, such as the assignments, are available at once.
//   - Programs are our reference solutions, compiled to WebAssembly for the playground.
//   - Recorded pages, such as the tours, are made by running tests.
type siteMaker struct {
	lang  words.Language
	store site.Store // caches the programs and the recorded pages

	// The jobs in a queue run one at a time, so that they do not compile the same packages twice.
	// Programs and recorded pages share no compiled packages, so they need not wait for each
	// other.
	programQueue   site.Queue
	recordingQueue site.Queue
}

// newSiteMaker locates lab's source tree, and the prebuilt site if there is one.
func newSiteMaker(ctx context.Context, lang words.Language) (*siteMaker, error) {
	prebuilt := site.ReadPrebuilt(home.NextToExecutable(prebuiltSiteDir), home.SourceID())

	var root string
	var err error
	if prebuilt != nil {
		root, err = home.OwnTree() // This avoids waiting for the go command.
	} else {
		root, err = home.Find(ctx)
	}
	if err != nil {
		return nil, err
	}
	if err := requireReferences(root); err != nil {
		return nil, err
	}
	return &siteMaker{lang: lang, store: site.Store{Root: root, Prebuilt: prebuilt}}, nil
}

// staticFiles returns the files that need no build. The caller must add the manifest, which lists
// the programs. withTours controls whether the pages link to the recorded pages.
func (m *siteMaker) staticFiles(ctx context.Context, withTours bool) (site.Files, error) {
	files, err := site.PlaygroundFiles(m.store.Root, catalog.Labs, m.lang)
	if err != nil {
		return nil, err
	}
	files[site.LoaderPath], err = m.readWasmLoader(ctx)
	if err != nil {
		return nil, err
	}

	assignments, err := labpages.RenderAll(m.store.Root, withTours, m.lang)
	if err != nil {
		return nil, err
	}
	maps.Copy(files, assignments)

	files["index.html"], err = frontpage.RenderFront(m.lang, withTours)
	return files, err
}

// readWasmLoader returns wasm_exec.js, which must come from the Go version that built the
// programs.
func (m *siteMaker) readWasmLoader(ctx context.Context) ([]byte, error) {
	if prebuilt := m.store.Prebuilt[site.LoaderPath]; prebuilt != nil {
		return prebuilt, nil
	}
	return site.ReadLoader(ctx, m.store.Root)
}

// programJob returns the job that builds a program. name is a key of [catalog.Programs].
func (m *siteMaker) programJob(ctx context.Context, name string) *site.Job {
	path := site.ProgramPath(name)
	run := func(status *site.Progress) (site.Files, error) {
		compile := func(ws *workspace.Workspace) ([]byte, error) {
			return newPlaygroundBuilder(ws).BuildWasm(ctx, name, status)
		}
		wasm, err := m.loadOrBuild(ctx, path, &m.programQueue, status, compile)
		return site.Files{path: wasm}, err
	}
	return &site.Job{Name: "playground " + name, Paths: []string{path}, Make: run}
}

// recordedPageJob returns the job that makes the recorded page at path. The cached page contains
// all languages, and m.lang only selects the language in which the page opens.
func (m *siteMaker) recordedPageJob(ctx context.Context, path string) *site.Job {
	run := func(status *site.Progress) (site.Files, error) {
		record := func(ws *workspace.Workspace) ([]byte, error) {
			return recordPage(ctx, ws, path, status)
		}
		page, err := m.loadOrBuild(ctx, path, &m.recordingQueue, status, record)
		return site.Files{path: site.WithLanguage(page, m.lang)}, err
	}
	return &site.Job{Name: path, Paths: []string{path}, Make: run}
}

// loadOrBuild returns the file at path from the cache. On a miss, it waits for its turn in queue,
// and then calls build with a new workspace.
func (m *siteMaker) loadOrBuild(ctx context.Context, path string, queue *site.Queue,
	status *site.Progress, build func(*workspace.Workspace) ([]byte, error)) ([]byte, error) {
	return m.store.Get(ctx, path, func() ([]byte, error) {
		leaveQueue := queue.Enter(status)
		defer leaveQueue()

		ws, err := openJobWorkspace(ctx, status)
		if err != nil {
			return nil, err
		}
		defer ws.Close()
		return build(ws)
	})
}

func newPlaygroundBuilder(ws *workspace.Workspace) site.Builder {
	return site.Builder{Tool: ws.Tool, Root: ws.Catalog.Root, Scratch: ws.Scratch}
}
