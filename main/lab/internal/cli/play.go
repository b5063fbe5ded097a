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
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/interrupt"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/frontpage"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/workspace"
)

// usualPort is tried first, so that links still work the next time.
const usualPort = 6824

// playCmd serves the playground on loopback until it is interrupted. It builds the first lab
// meanwhile, and whatever else takes long when a browser asks for it.
func playCmd(f *flag.FlagSet) action {
	port := f.Int("port", usualPort, "listen on this `PORT` of 127.0.0.1; 0 means any")
	code := f.String("code", "", "play with the Raft in `DIR`: the course's labs, or from lab new")
	build := f.Bool("build", false, "only build the playground, so that it opens at once later")
	language := languageFlag(f)
	return func(ctx context.Context, args []string, out screen.Screen) error {
		lang, err := language()
		if err != nil {
			return err
		}
		lab, page, err := firstPage(args, *code != "")
		if err != nil {
			return err
		}
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		var server *site.Server
		var first *site.Job
		if *code != "" {
			server, first, err = ownServer(ctx, *code, lang)
		} else {
			server, first, err = playServer(ctx, lab, lang)
		}
		if err != nil {
			return err
		}
		if *build {
			var p site.Progress
			defer showProgress(out, first.Name, &p).Stop()
			_, err := first.Make(&p)
			return err
		}
		listener, err := listenLocally(*port)
		if err != nil {
			return fmt.Errorf("play: -port: %w", err)
		}
		defer listener.Close()
		fmt.Fprintf(out, "http://%s/%s\n", listener.Addr(), page)
		fmt.Fprintln(out, catalog.Texts().Say(lang, "play.serving"))
		interrupt.SpareSockets()
		var unbuilt error
		if build := first.Make; *code != "" { // without the user's Raft, there is nothing to serve
			first.Make = func(p *site.Progress) (site.Files, error) {
				files, err := build(p)
				if err != nil && ctx.Err() == nil {
					unbuilt = err
					cancel()
				}
				return files, err
			}
		}
		wait := showJobs(ctx, server.Jobs, out)
		server.Begin(first)
		err = serveLocally(ctx, listener, server)
		cancel()
		server.Close()
		wait()
		return cmp.Or(unbuilt, err)
	}
}

// listenLocally listens on a port of loopback, or on any if that is the usual one and taken.
func listenLocally(port int) (net.Listener, error) {
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil && port == usualPort {
		return net.Listen("tcp", "127.0.0.1:0")
	}
	return listener, err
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

// firstPage returns the lab that the arguments name, and the path of its playground. Without any,
// they are Raft, where the front page leads first, and the front page or the playground of the
// user's own Raft. LAB/NAME is a scene or a challenge.
func firstPage(args []string, own bool) (*catalog.Lab, string, error) {
	if len(args) == 0 && !own {
		return catalog.Raft, "", nil
	}
	id, name, _ := strings.Cut(cmp.Or(strings.Join(args, ""), catalog.Raft.ID), "/")
	lab := catalog.Find(id)
	switch {
	case lab == nil:
		return nil, "", suggest.Unknown("playground", id, catalog.IDs())
	case own && lab != catalog.Raft:
		return nil, "", errors.New("play: -code takes only a Raft: lab play raft -code DIR")
	case own && name != "":
		return nil, "", errors.New("play: scenes and challenges run our solution: leave out -code")
	}
	page := site.Page + "#lab=" + lab.ID
	if name == "" {
		return lab, page, nil
	}
	scripts, err := playpage.Scripts()
	if err != nil {
		return nil, "", err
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
		known := slices.Sorted(maps.Keys(kinds))
		return nil, "", suggest.Unknown("scene or challenge", name, known)
	}
	return lab, page + "&" + kinds[name] + "=" + name, nil
}

// playServer returns the server of the references' site, and the job that builds a lab's program.
func playServer(ctx context.Context, lab *catalog.Lab, lang words.Language) (
	*site.Server, *site.Job, error) {
	m, err := newSiteMaker(ctx)
	if err != nil {
		return nil, nil, err
	}
	server := &site.Server{Waiting: func(s site.Status) ([]byte, error) {
		return frontpage.Waiting(lang, s)
	}}
	if server.Ready, err = m.quickFiles(ctx, true, lang); err != nil {
		return nil, nil, err
	}
	var first *site.Job
	programs := map[string]string{}
	for part, labs := range catalog.Parts {
		job := m.program(ctx, part)
		server.Jobs, programs[part] = append(server.Jobs, job), site.Program(part)
		if slices.Contains(labs, lab.ID) {
			first = job
		}
	}
	for path := range frontpage.Recorded() {
		server.Jobs = append(server.Jobs, m.recorded(ctx, path, lang))
	}
	server.Ready[site.Manifest], err = site.Describe(programs)
	return server, first, err
}

// ownServer returns the server of only the playground of the Raft in code, and its only job.
func ownServer(ctx context.Context, code string, lang words.Language) (
	*site.Server, *site.Job, error) {
	root, err := home.Find(ctx)
	if err != nil {
		return nil, nil, err
	}
	if _, err := workspace.RaftTexts(code); err != nil { // no edit will mend a wrong folder
		return nil, nil, fmt.Errorf("-code %s: %w", code, err)
	}
	ready, err := site.Playground(root, []*catalog.Lab{catalog.OwnRaft}, lang)
	if err != nil {
		return nil, nil, err
	}
	ready["index.html"] = []byte(toPlayground)
	job := &site.Job{Name: "your Raft", Paths: []string{site.Manifest, site.OwnProgram},
		Make: func(p *site.Progress) (site.Files, error) { return buildOwn(ctx, code, p) }}
	ready[site.Loader], err = site.ReadLoader(ctx, root)
	return &site.Server{Ready: ready, Jobs: []*site.Job{job}}, job, err
}

// toPlayground is the front page of a site that has nothing else.
const toPlayground = `<!doctype html><meta charset="utf-8"><title>6.824</title>` +
	`<meta http-equiv="refresh" content="0; url=` + site.Page + `">`

// buildOwn returns the program with the Raft in code, and the manifest with the same source.
func buildOwn(ctx context.Context, code string, p *site.Progress) (site.Files, error) {
	ws, err := quietWorkspace(ctx, p)
	if err != nil {
		return nil, err
	}
	defer ws.Close()
	texts, err := workspace.RaftTexts(code)
	if err != nil {
		return nil, err
	}
	path, err := ws.OwnProgram(ctx, code, site.Browser...)
	if err != nil {
		return nil, err
	}
	program, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	manifest, err := site.DescribeOwn(texts)
	return site.Files{site.OwnProgram: program, site.Manifest: manifest}, err
}

// showJobs makes jobs show their progress and their failures, one job at a time. Once all jobs
// have ended, wait waits for the last of that output.
func showJobs(ctx context.Context, jobs []*site.Job, out screen.Screen) (wait func()) {
	if out.Log != nil { // a program may have read the address, and closed the pipe
		out.Writer = out.Log
	}
	var terminal sync.Mutex
	var shown sync.WaitGroup
	for _, job := range jobs {
		build := job.Make
		job.Make = func(p *site.Progress) (site.Files, error) {
			ended := make(chan error, 1)
			shown.Go(func() {
				terminal.Lock()
				defer terminal.Unlock()
				meter := showProgress(out, job.Name, p)
				err := <-ended
				meter.Stop()
				if err != nil && ctx.Err() == nil {
					fmt.Fprintf(out, "%s: %s\n", job.Name, site.Explain(err))
				}
			})
			files, err := build(p)
			ended <- err
			return files, err
		}
	}
	return shown.Wait
}
