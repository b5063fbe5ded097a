// Command install installs the commands of this module, so that they work without the checkout.
// With -dist, it packs them into release archives instead. "make install" and "make dist" run it.
//
//	go run ./main/lab/install [-lab]
//	go run ./main/lab/install -dist DIR linux/amd64 windows/arm64
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"6.824/main/internal/interrupt"
	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/home"
)

// options holds the command line.
type options struct {
	distDir   string   // directory for the release archives; "" installs on this machine
	platforms []string // platforms of the archives
	withTours bool     // include the labs' tutorials in the archives' web site
	onlyLab   bool     // install the lab command, but not the other commands
}

func main() {
	var opts options
	flag.StringVar(&opts.distDir, "dist", "",
		"write archives into `DIR`, one for each argument OS/ARCH")
	flag.BoolVar(&opts.withTours, "tours", true,
		"with -dist: record the site's tours, which takes minutes")
	flag.BoolVar(&opts.onlyLab, "lab", false, "install only lab, without its playground built")
	flag.Parse()
	opts.platforms = flag.Args()

	if err := run(interrupt.Context(), opts); err != nil {
		fmt.Fprintln(os.Stderr, "install:", err)
		os.Exit(2)
	}
}

// run either installs the commands or writes the release archives, depending on opts.
func run(ctx context.Context, opts options) error {
	switch {
	case opts.distDir == "" && len(opts.platforms) == 0:
		return install(ctx, opts.onlyLab)
	case opts.distDir != "" && len(opts.platforms) > 0 && !opts.onlyLab:
		return writeArchives(ctx, opts)
	default:
		return errors.New("usage: install [-lab | -dist DIR [-tours=false] OS/ARCH...]")
	}
}

// install installs all commands, or only lab, on this machine. It then fills the build caches, so
// that the first use of lab is fast. That step is optional, so its errors are only warnings.
func install(ctx context.Context, onlyLab bool) error {
	root, err := home.Find(ctx)
	if err != nil {
		return err
	}

	fmt.Println("building; the first time may take a few minutes")
	labPath, err := bundle.Install(ctx, root, !onlyLab, showProgress)
	if err != nil {
		return err
	}
	fmt.Println("installed in", filepath.Dir(labPath))
	warnIfNotOnPath(labPath)

	fmt.Println("compiling the simulator for the first lab run; Ctrl-C leaves that for later")
	if err := precompile(ctx, labPath); err != nil && ctx.Err() == nil {
		fmt.Fprintf(os.Stderr, "install: %v; lab run will try again\n", err)
	}
	if onlyLab || !canBuildSite(root) || ctx.Err() != nil {
		return nil
	}

	fmt.Println("building the first lesson of lab play; Ctrl-C leaves that for later")
	if err := runLab(ctx, labPath, "play", "-build"); err != nil && ctx.Err() == nil {
		fmt.Fprintf(os.Stderr, "install: %v; lab play will try again\n", err)
	}
	return nil
}

// warnIfNotOnPath warns if typing "lab" would not start the executable at labPath.
func warnIfNotOnPath(labPath string) {
	found, err := exec.LookPath("lab")
	if err != nil {
		fmt.Println("Add that folder to your PATH.")
	} else if found != labPath {
		fmt.Printf("Your PATH leads to %s first.\n", found)
	}
}

// writeArchives writes a release archive for each platform, and prints the names of the archives.
func writeArchives(ctx context.Context, opts options) error {
	var targets []bundle.Target
	for _, platform := range opts.platforms {
		target, err := parsePlatform(platform)
		if err != nil {
			return err
		}
		targets = append(targets, target)
	}
	root, err := home.Find(ctx)
	if err != nil {
		return err
	}

	distOpts := bundle.DistOptions{Watch: showProgress, PathsOut: os.Stdout}
	if canBuildSite(root) {
		distOpts.GenerateSite = func(labPath, dir string) error {
			return runLab(ctx, labPath, "site", "-o", dir, fmt.Sprint("-tours=", opts.withTours))
		}
	}
	return bundle.Dist(ctx, root, targets, opts.distDir, distOpts)
}

// parsePlatform parses a platform such as "linux/amd64". "native" means this machine's platform.
func parsePlatform(platform string) (bundle.Target, error) {
	if platform == "native" {
		return bundle.Target{OS: runtime.GOOS, Arch: runtime.GOARCH, Native: true}, nil
	}
	goos, goarch, _ := strings.Cut(platform, "/")
	if goos == "" || goarch == "" {
		return bundle.Target{}, fmt.Errorf("platform %q is neither OS/ARCH nor native", platform)
	}
	return bundle.Target{OS: goos, Arch: goarch}, nil
}

// canBuildSite reports whether the source tree at root can build the playground's web site. A
// handout for students cannot, because it lacks the solutions that the playground runs.
func canBuildSite(root string) bool {
	return home.HandoutLab(root) == ""
}

// runLab runs the newly built executable at labPath, and sends its output to standard error.
func runLab(ctx context.Context, labPath string, args ...string) error {
	cmd := exec.CommandContext(ctx, labPath, args...)
	cmd.Stdout = os.Stderr
	cmd.Stderr = os.Stderr
	// The site in an archive must follow the browser's language, not the packager's.
	cmd.Env = append(cmd.Environ(), "LAB_LANG=")
	// On cancellation, let lab delete its temporary files.
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }

	if err := cmd.Run(); err != nil {
		return fmt.Errorf("lab %s: %w", args[0], err)
	}
	return nil
}
