// Command install installs the commands of this module so that they work without its checkout, or
// packs them for other machines. It is what make install and make dist run.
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

func main() {
	dist := flag.String("dist", "", "write archives into `DIR`, one for each argument OS/ARCH")
	tours := flag.Bool("tours", true, "with -dist: record the site's tours, which takes minutes")
	onlyLab := flag.Bool("lab", false, "install only lab, without its playground built")
	flag.Parse()
	if err := run(interrupt.Context(), *dist, *tours, *onlyLab, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "install:", err)
		os.Exit(2)
	}
}

func run(ctx context.Context, dist string, tours, onlyLab bool, platforms []string) error {
	if (dist == "") != (len(platforms) == 0) || (onlyLab && dist != "") {
		return errors.New("usage: install [-lab | -dist DIR [-tours=false] OS/ARCH...]")
	}
	var targets []bundle.Target
	for _, platform := range platforms {
		system, arch, _ := strings.Cut(platform, "/")
		native := platform == "native"
		if native {
			system, arch = runtime.GOOS, runtime.GOARCH
		}
		if system == "" || arch == "" {
			return fmt.Errorf("platform %q is neither OS/ARCH nor native", platform)
		}
		targets = append(targets, bundle.Target{OS: system, Arch: arch, Native: native})
	}
	root, err := home.Find(ctx)
	if err != nil {
		return err
	}
	hasSite := home.Handout(root) == ""
	if dist != "" {
		opt := bundle.DistOptions{Watch: watch, Names: os.Stdout}
		if hasSite {
			opt.Site = func(lab, dir string) error {
				return runLab(ctx, lab, "site", "-o", dir, fmt.Sprint("-tours=", tours))
			}
		}
		return bundle.Dist(ctx, root, targets, dist, opt)
	}
	fmt.Println("building; the first time may take a few minutes")
	lab, err := bundle.Install(ctx, root, !onlyLab, watch)
	if err != nil {
		return err
	}
	fmt.Println("installed in", filepath.Dir(lab))
	if found, err := exec.LookPath("lab"); err != nil {
		fmt.Println("Add that folder to your PATH.")
	} else if found != lab {
		fmt.Printf("Your PATH leads to %s first.\n", found)
	}
	fmt.Println("compiling the simulator for the first lab run; Ctrl-C leaves that for later")
	if err := precompile(ctx, lab); err != nil && ctx.Err() == nil {
		fmt.Fprintf(os.Stderr, "install: %v; lab run will try again\n", err)
	}
	if hasSite && !onlyLab && ctx.Err() == nil {
		fmt.Println("building the first lesson of lab play; Ctrl-C leaves that for later")
		if err := runLab(ctx, lab, "play", "-build"); err != nil && ctx.Err() == nil {
			fmt.Fprintf(os.Stderr, "install: %v; lab play will try again\n", err)
		}
	}
	return nil
}

// runLab runs a lab that has just been built. It shows its own progress.
func runLab(ctx context.Context, lab string, args ...string) error {
	cmd := exec.CommandContext(ctx, lab, args...)
	cmd.Env = append(cmd.Environ(), "LAB_LANG=") // a site for an archive follows the browser
	cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // so that it cleans up
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("lab %s: %w", args[0], err)
	}
	return nil
}
