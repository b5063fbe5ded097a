package cli

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/interrupt"
	"6.824/main/internal/play/catalog"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/home"
	"6.824/main/lab/internal/labpages"
	"6.824/main/lab/internal/playpage"
	"6.824/main/lab/internal/site"
	"6.824/main/lab/internal/workspace"
)

// usualPort is tried first, so that links still work the next time.
const usualPort = 6824

// playCmd serves the playground on loopback until it is interrupted.
func playCmd(f *flag.FlagSet) action {
	port := f.Int("port", usualPort, "listen on this `PORT` of 127.0.0.1; 0 means any")
	code := f.String("code", "", "play with the Raft in `DIR`: the course's labs, or from lab new")
	language := languageFlag(f)
	return func(ctx context.Context, args []string, out screen.Screen) error {
		lang, err := language()
		if err != nil {
			return err
		}
		page, err := firstPage(args, *code != "")
		if err != nil {
			return err
		}
		listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(*port)))
		if err != nil && *port == usualPort {
			listener, err = net.Listen("tcp", "127.0.0.1:0")
		}
		if err != nil {
			return fmt.Errorf("play: -port: %w", err)
		}
		defer listener.Close()
		files, err := buildSite(ctx, *code, recordOnDemand, lang, out)
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "http://%s/%s\n", listener.Addr(), page)
		fmt.Fprintln(out, catalog.Texts().Say(lang, "play.serving"))
		interrupt.SpareSockets()
		if *code != "" {
			return serveLocally(ctx, listener, files)
		}
		return serveLocally(ctx, listener, withTours(ctx, files, lang))
	}
}

// serveLocally serves until ctx ends. It refuses a request for a host other than loopback: a
// foreign page could point its own name at this machine, and then read the user's program.
func serveLocally(ctx context.Context, listener net.Listener, pages http.Handler) error {
	server := &http.Server{ReadHeaderTimeout: time.Minute}
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := (&url.URL{Host: r.Host}).Hostname()
		if !strings.EqualFold(host, "localhost") && !net.ParseIP(host).IsLoopback() {
			http.Error(w, "lab play answers only as 127.0.0.1 or localhost. "+
				"For another host, lab site writes the files.", http.StatusForbidden)
			return
		}
		pages.ServeHTTP(w, r)
	})
	defer context.AfterFunc(ctx, func() { server.Close() })()
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// firstPage returns the path of the playground that the arguments name. Without any, that is the
// front page, or the playground of the user's own Raft. LAB/NAME is a scene or a challenge.
func firstPage(args []string, own bool) (string, error) {
	if len(args) == 0 && !own {
		return "", nil
	}
	id, name, _ := strings.Cut(cmp.Or(strings.Join(args, ""), catalog.Raft.ID), "/")
	lab := catalog.Find(id)
	switch {
	case lab == nil:
		return "", suggest.Unknown("playground", id, catalog.IDs())
	case own && lab != catalog.Raft:
		return "", errors.New("play: -code takes only a Raft: lab play raft -code DIR")
	case own && name != "":
		return "", errors.New("play: scenes and challenges run our solution: leave out -code")
	}
	page := site.Page + "#lab=" + lab.ID
	if name == "" {
		return page, nil
	}
	scripts, err := playpage.Scripts()
	if err != nil {
		return "", err
	}
	kinds := map[string]string{} // by name
	for _, scene := range scripts[lab.ID].Scenes {
		kinds[scene.ID] = "scene"
	}
	for _, setup := range lab.Setups {
		if setup.Challenge() {
			kinds[setup.ID] = "setup"
		}
	}
	if kinds[name] == "" {
		return "", suggest.Unknown("scene or challenge", name, slices.Sorted(maps.Keys(kinds)))
	}
	return page + "&" + kinds[name] + "=" + name, nil
}

// siteCmd writes the playground, the assignments and the tours as static files.
func siteCmd(f *flag.FlagSet) action {
	dir := f.String("o", "", "write the files to `DIR`")
	tours := f.Bool("tours", true, "record the tours and the table, which takes minutes")
	language := words.Flag(f)
	return func(ctx context.Context, _ []string, out screen.Screen) error {
		lang, err := language()
		if err != nil {
			return err
		}
		if *dir == "" {
			return needs("a directory")
		}
		err = cmp.Or(site.CheckDir(*dir), labpages.CheckDir(*dir)) // before minutes of work
		if err == nil {
			err = os.MkdirAll(*dir, 0o755)
		}
		if err != nil {
			return fmt.Errorf("site: -o: %w", err)
		}
		when := recordNever
		if *tours {
			when = recordNow
		}
		files, err := buildSite(ctx, "", when, lang, out)
		if err != nil {
			return err
		}
		if err := files.Write(*dir); err != nil {
			return fmt.Errorf("site: -o: %w", err)
		}
		fmt.Fprintln(out, filepath.Join(*dir, "index.html"))
		return nil
	}
}

// buildSite returns the site of the references, or only the playground of the Raft in code.
func buildSite(ctx context.Context, code string, tours recording, lang words.Language,
	out screen.Screen) (site.Files, error) {
	ws, err := workspace.InSourceTree(ctx, out)
	if err != nil {
		return nil, err
	}
	defer ws.Close()
	wasm, err := buildWasm(ctx, ws, code)
	if err != nil {
		return nil, err
	}
	builder := siteBuilder(ws)
	if code != "" {
		if builder.Code, err = workspace.RaftTexts(code); err != nil {
			return nil, err
		}
	}
	files, err := builder.Playground(ctx, wasm, lang)
	if err != nil {
		return nil, err
	}
	if code != "" {
		files["index.html"] = []byte(toPlayground)
		return files, nil
	}
	pages, err := sitePages(ctx, ws, tours, lang)
	maps.Copy(files, pages)
	return files, err
}

// toPlayground is the front page of a site that has nothing else.
const toPlayground = `<!doctype html><meta charset="utf-8"><title>6.824</title>` +
	`<meta http-equiv="refresh" content="0; url=` + site.Page + `">`

func siteBuilder(ws *workspace.Workspace) site.Builder {
	return site.Builder{Tool: ws.Tool, Root: ws.Catalog.Root, Scratch: ws.Scratch}
}

// buildWasm builds the programs for the browser: of the references, or of the Raft in code.
func buildWasm(ctx context.Context, ws *workspace.Workspace,
	code string) (map[string][]byte, error) {
	defer progress.Start(ws.Out, func(int) string { return "building the playground …" }).Stop()
	if code == "" {
		if err := requireReferences(ws); err != nil {
			return nil, err
		}
		return siteBuilder(ws).Wasm(ctx)
	}
	path, err := ws.OwnProgram(ctx, code, site.Browser...)
	if err != nil {
		return nil, err
	}
	program, err := os.ReadFile(path)
	return map[string][]byte{site.Own: site.Compress(program)}, err
}

func requireReferences(ws *workspace.Workspace) error {
	err := home.RequireSolutions(ws.Catalog.Root)
	if lab := home.Handout(ws.Catalog.Root); lab == "raft" || lab == "raft1" {
		return fmt.Errorf("%w; lab play -code . plays with your Raft", err)
	}
	return err
}
