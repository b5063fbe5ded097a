// Package bundle builds this library's commands so that they work without a checkout. It embeds an
// archive of the module's sources and dependencies in the lab command, where package home unpacks
// it at run time.
//
// The archive is added with "go build -overlay", so nothing is written into the source tree. This
// package must not import third-party modules, because it has to run before they are available.
package bundle

import (
	"context"
	"fmt"
	"path/filepath"

	"6.824/main/lab/internal/build/gotool"
)

// labPackage is the main package of the lab command, relative to the root of the source tree.
const labPackage = "./main/lab"

// A Target is a platform to build for.
type Target struct {
	OS, Arch string // values for GOOS and GOARCH

	// Native, if true, builds for this machine as "go install" does, and ignores OS and Arch. That
	// leaves cgo enabled, which Go plugins need. Other builds are statically linked and contain no
	// local paths.
	Native bool
}

// env returns the environment variables that make the go command build for the target.
func (t Target) env() []string {
	if t.Native {
		return nil
	}
	return []string{"GOOS=" + t.OS, "GOARCH=" + t.Arch, "CGO_ENABLED=0"}
}

// A Watcher displays progress. It is called when a build step begins, and returns a function that
// is called when the step ends. The counter reports how many packages have been compiled.
type Watcher func(step string, counter *gotool.Progress) (done func())

// Build builds a self-contained lab command from the source tree at root, and writes it to the
// file out.
func Build(ctx context.Context, root string, target Target, out string) error {
	out, err := filepath.Abs(out)
	if err != nil {
		return err
	}

	ignoreProgress := func(string, *gotool.Progress) func() { return func() {} }
	builder, err := newBuilder(ctx, root, ignoreProgress)
	if err != nil {
		return err
	}
	defer builder.close()
	return builder.build(ctx, ".", target, out, labPackage)
}

// Install installs the lab command where "go install" would, and returns its path. If all is true,
// it installs the library's other commands as well.
func Install(ctx context.Context, root string, all bool, watch Watcher) (string, error) {
	builder, err := newBuilder(ctx, root, watch)
	if err != nil {
		return "", err
	}
	defer builder.close()

	packages := []string{labPackage}
	if all {
		packages = builder.commandPackages()
	}
	if err := builder.install(ctx, ".", packages...); err != nil {
		return "", err
	}
	if all && builder.hasKV() {
		if err := builder.install(ctx, kvModuleDir, "."); err != nil {
			return "", fmt.Errorf("all commands are installed but kv, which needs further "+
				"modules from the network: %w", err)
		}
	}

	tool := builder.tool.InIsolatedModule(root)
	return tool.Output(ctx, "list", "-buildvcs=false", "-f={{.Target}}", labPackage)
}
