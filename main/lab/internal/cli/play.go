package cli

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"6.824/main/internal/interrupt"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/play/catalog"
)

// playCommand implements "lab play", which serves the playground: a web page on which the user
// runs a simulated cluster, and injects faults by hand.
//
// Files that are slow to produce, such as WebAssembly programs, are built by background jobs. The
// job for the lab that opens first starts immediately. Every other job starts when a browser
// requests one of its files.
type playCommand struct {
	port        int
	codeDir     string // directory with the user's Raft, or "" for our reference solutions
	buildOnly   bool
	resolveLang languageResolver
}

// definePlay defines the flags of "lab play" and returns its action.
func definePlay(flags *flag.FlagSet) action {
	c := &playCommand{resolveLang: defineLanguageFlag(flags)}
	flags.IntVar(&c.port, "port", defaultPort, "listen on this `PORT` of 127.0.0.1; 0 means any")
	flags.StringVar(&c.codeDir, "code", "",
		"play with the Raft in `DIR`: the course's labs, or from lab new")
	flags.BoolVar(&c.buildOnly, "build", false,
		"only build the playground, so that it opens at once later")
	return c.run
}

// run prints the playground's URL, and serves the playground until ctx is done. With -build, it
// only builds the first lab's program.
func (c *playCommand) run(ctx context.Context, args []string, out screen.Screen) error {
	lang, err := c.resolveLang()
	if err != nil {
		return err
	}
	lab, page, err := resolveStartPage(args, c.codeDir != "")
	if err != nil {
		return err
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var playground *playSite
	if c.codeDir != "" {
		playground, err = newUserRaftSite(ctx, c.codeDir, lang)
	} else {
		playground, err = newReferenceSite(ctx, lab, lang)
	}
	if err != nil {
		return err
	}
	if c.buildOnly {
		return prebuild(playground.firstJob, out)
	}

	listener, err := listenOnLoopback(c.port)
	if err != nil {
		return fmt.Errorf("play: -port: %w", err)
	}
	defer listener.Close()
	fmt.Fprintf(out, "http://%s/%s\n", listener.Addr(), page)
	fmt.Fprintln(out, catalog.Texts().Say(lang, "play.serving"))
	return c.serve(ctx, cancel, listener, playground, out)
}

// serve serves the playground until ctx is done, and then waits for its jobs to end. cancel must
// be the cancel function of ctx; serve calls it to stop the jobs.
func (c *playCommand) serve(ctx context.Context, cancel context.CancelFunc, listener net.Listener,
	playground *playSite, out screen.Screen) error {
	// A browser that closes its connection raises SIGPIPE, which must not stop the server.
	interrupt.ResetSIGPIPE()

	// If the user's Raft does not compile, there is nothing to serve, so shut down.
	var buildErr error
	if c.codeDir != "" {
		build := playground.firstJob.Make
		playground.firstJob.Make = func(status *site.Progress) (site.Files, error) {
			files, err := build(status)
			if err != nil && ctx.Err() == nil {
				buildErr = err
				cancel()
			}
			return files, err
		}
	}

	server := playground.server
	waitForOutput := reportJobProgress(ctx, server.Jobs, out)
	server.Start(playground.firstJob)
	serveErr := serveLoopback(ctx, listener, server)

	cancel()
	server.Close()
	waitForOutput()
	if buildErr != nil {
		return buildErr
	}
	return serveErr
}

// prebuild runs a job only to fill the caches, and discards the job's files.
func prebuild(job *site.Job, out screen.Screen) error {
	var status site.Progress
	meter := startJobMeter(out, job.Name, &status)
	defer meter.Stop()

	_, err := job.Make(&status)
	return err
}

// resolveStartPage interprets the operand "[LAB[/SCENE]]". It returns the lab to build first, and
// the relative URL to open, such as "play/index.html#lab=raft". Without an operand, the lab is
// Raft, and the URL is that of the front page, or that of the user's Raft if hasUserCode is set.
func resolveStartPage(args []string, hasUserCode bool) (*catalog.Lab, string, error) {
	if len(args) == 0 && !hasUserCode {
		return catalog.Raft, "", nil
	}

	operand := cmp.Or(optionalOperand(args), catalog.Raft.ID)
	labID, scene, _ := strings.Cut(operand, "/")
	lab := catalog.Find(labID)
	switch {
	case lab == nil:
		return nil, "", suggest.Unknown("playground", labID, catalog.IDs())
	case hasUserCode && lab != catalog.Raft:
		return nil, "", errors.New("play: -code takes only a Raft: lab play raft -code DIR")
	case hasUserCode && scene != "":
		return nil, "", errors.New("play: scenes and challenges run our solution: leave out -code")
	}

	page := site.PagePath + "#lab=" + lab.ID
	if scene == "" {
		return lab, page, nil
	}
	parameter, err := sceneParameter(lab, scene)
	if err != nil {
		return nil, "", err
	}
	return lab, page + "&" + parameter, nil
}

// sceneParameter returns the URL parameter that opens the named scene (a scripted lesson) or
// challenge (a bug to provoke) of lab.
func sceneParameter(lab *catalog.Lab, name string) (string, error) {
	scripts, err := playpage.Scripts()
	if err != nil {
		return "", err
	}

	parameters := map[string]string{}
	for _, scene := range scripts[lab.ID].Scenes {
		parameters[scene.ID] = "scene=" + scene.ID
	}
	for _, setup := range lab.Setups {
		if setup.IsChallenge() {
			parameters[setup.ID] = "setup=" + setup.ID
		}
	}

	parameter, ok := parameters[name]
	if !ok {
		return "",
			suggest.Unknown("scene or challenge", name, slices.Sorted(maps.Keys(parameters)))
	}
	return parameter, nil
}
