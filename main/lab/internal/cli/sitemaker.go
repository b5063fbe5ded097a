package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/frontpage"
	"6.824/main/lab/internal/learn/labpages"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/workspace"
)

// A siteMaker makes the files of the references' site, for lab play and lab site.
type siteMaker struct {
	store site.Store
	// Programs and recorded pages share no compiled package, so a lab does not wait for a tour.
	programs, recordings site.Queue
}

// carriedSite is where an archive has its site, from the folder of lab.
const carriedSite = "../site"

func newSiteMaker(ctx context.Context) (m *siteMaker, err error) {
	m = &siteMaker{}
	m.store.Carried = site.ReadCarried(home.Beside(carriedSite), home.SourceID())
	if m.store.Carried != nil {
		m.store.Root, err = home.Own() // without waiting for the go command
	} else {
		m.store.Root, err = home.Find(ctx)
	}
	if err != nil {
		return nil, err
	}
	return m, requireReferences(m.store.Root)
}

func requireReferences(root string) error {
	err := home.RequireSolutions(root)
	if lab := home.Handout(root); lab == "raft" || lab == "raft1" {
		return fmt.Errorf("%w; lab play -code . plays with your Raft", err)
	}
	return err
}

// quickFiles returns the files that need no build, except for the manifest. tours says whether the
// site has the recorded pages.
func (m *siteMaker) quickFiles(ctx context.Context, tours bool, lang words.Language) (
	site.Files, error) {
	files, err := site.Playground(m.store.Root, catalog.Labs, lang)
	if err != nil {
		return nil, err
	}
	files[site.Loader] = m.store.Carried[site.Loader]
	if files[site.Loader] == nil {
		if files[site.Loader], err = site.ReadLoader(ctx, m.store.Root); err != nil {
			return nil, err
		}
	}
	assignments, err := labpages.All(m.store.Root, tours, lang)
	if err != nil {
		return nil, err
	}
	maps.Copy(files, assignments)
	files["index.html"], err = frontpage.Front(lang, tours)
	return files, err
}

// program returns the job that makes one of the playground's parts.
func (m *siteMaker) program(ctx context.Context, part string) *site.Job {
	path := site.Program(part)
	build := func(p *site.Progress) (site.Files, error) {
		program, err := m.get(ctx, path, &m.programs, p,
			func(ws *workspace.Workspace) ([]byte, error) {
				return siteBuilder(ws).Wasm(ctx, part, p)
			})
		return site.Files{path: program}, err
	}
	return &site.Job{Name: "playground " + part, Paths: []string{path}, Make: build}
}

// recorded returns the job that makes a tour or the table. One recording serves all languages.
func (m *siteMaker) recorded(ctx context.Context, path string, lang words.Language) *site.Job {
	record := func(p *site.Progress) (site.Files, error) {
		page, err := m.get(ctx, path, &m.recordings, p,
			func(ws *workspace.Workspace) ([]byte, error) { return recordPage(ctx, ws, path, p) })
		return site.Files{path: site.InLanguage(page, lang)}, err
	}
	return &site.Job{Name: path, Paths: []string{path}, Make: record}
}

// get returns a file from the store. If it is not there, get calls build when it is its turn.
func (m *siteMaker) get(ctx context.Context, path string, q *site.Queue, p *site.Progress,
	build func(*workspace.Workspace) ([]byte, error)) ([]byte, error) {
	return m.store.Get(ctx, path, func() ([]byte, error) {
		defer q.Enter(p)()
		ws, err := quietWorkspace(ctx, p)
		if err != nil {
			return nil, err
		}
		defer ws.Close()
		return build(ws)
	})
}

// quietWorkspace returns a workspace in lab's source tree, whose builds report only to p.
func quietWorkspace(ctx context.Context, p *site.Progress) (*workspace.Workspace, error) {
	ws, err := workspace.InSourceTree(ctx, screen.Plain(io.Discard))
	if err != nil {
		return nil, err
	}
	return reportingTo(ws, p), nil
}

// reportingTo returns a copy of a workspace whose builds report only to p.
func reportingTo(ws *workspace.Workspace, p *site.Progress) *workspace.Workspace {
	quiet := *ws
	quiet.Out, quiet.Tool = screen.Plain(io.Discard), ws.Tool.WithProgress(&p.Compiler)
	return &quiet
}

func siteBuilder(ws *workspace.Workspace) site.Builder {
	return site.Builder{Tool: ws.Tool, Root: ws.Catalog.Root, Scratch: ws.Scratch}
}

// recordPage makes one of the site's recorded pages.
func recordPage(ctx context.Context, ws *workspace.Workspace, path string,
	p *site.Progress) ([]byte, error) {
	if path == frontpage.Table {
		return tablePage(ctx, ws, p)
	}
	lab, err := tourNamed(ctx, ws, frontpage.Recorded()[path])
	if err != nil {
		return nil, err
	}
	page, err := tourPage(ctx, ws, lab, "", p)
	if err != nil {
		return nil, err
	}
	return frontpage.WayBack(page)
}

// tablePage measures the protocols with four replicas, the fewest with which all of them run, and
// with seven, where tolerating a third differs from tolerating a minority.
func tablePage(ctx context.Context, ws *workspace.Workspace, p *site.Progress) ([]byte, error) {
	p.Set(site.Step{Doing: site.Measuring})
	file := filepath.Join(ws.Scratch, "table.html")
	args := []string{"-n", "4,7", "-lang", "en", "-o", file}
	// The page shows commands, which begin as this one does. So it must name no path.
	if path := home.Installed(ctx, ws.Tool, "agreement"); path != "" &&
		home.IsCached(ws.Catalog.Root) {
		cmd := exec.CommandContext(ctx, path, args...)
		cmd.Args[0] = "agreement"
		if output, err := cmd.CombinedOutput(); err != nil {
			return nil, cmp.Or(ctx.Err(), fmt.Errorf("agreement: %w\n%s", err, output))
		}
	} else if _, err := ws.Tool.In(ws.Catalog.Root).Output(ctx,
		append([]string{"run", "./" + agreementDir}, args...)...); err != nil {
		return nil, err
	}
	page, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return frontpage.WayBack(page)
}
