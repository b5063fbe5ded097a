// Command install installs the commands of this module so that they work without its checkout, or
// packs them for other machines. It is what make install and make dist run.
//
//	go run ./main/lab/install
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
	"6.824/main/lab/internal/bundle"
	"6.824/main/lab/internal/home"
)

func main() {
	dist := flag.String("dist", "", "write archives into `DIR`, one for each argument OS/ARCH")
	flag.Parse()
	if err := run(interrupt.Context(), *dist, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "install:", err)
		os.Exit(2)
	}
}

func run(ctx context.Context, dist string, platforms []string) error {
	if (dist == "") != (len(platforms) == 0) {
		return errors.New("usage: install [-dist DIR OS/ARCH...]")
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
	if dist != "" {
		return bundle.Dist(ctx, root, targets, dist, os.Stdout)
	}
	fmt.Println("building lab and the other commands; the first time may take a few minutes")
	lab, err := bundle.Install(ctx, root)
	if err != nil {
		return err
	}
	fmt.Println("installed in", filepath.Dir(lab))
	if found, err := exec.LookPath("lab"); err != nil {
		fmt.Println("Add that folder to your PATH.")
	} else if found != lab {
		fmt.Printf("Your PATH leads to %s first.\n", found)
	}
	return nil
}
