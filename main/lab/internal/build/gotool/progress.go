package gotool

import (
	"os"
	"path/filepath"
	"sync/atomic"
)

// Progress reports how far the most recently started build of a [Tool] has advanced. It is safe
// for concurrent use, and its zero value is ready to use.
type Progress struct {
	current atomic.Pointer[activeBuild] // nil while no build is running
}

// An activeBuild describes a running go command.
type activeBuild struct {
	tempDir      string // the command's GOTMPDIR
	packageCount int    // the number of packages that the command may have to compile
}

// WithProgress returns a tool whose builds report to p.
func (t Tool) WithProgress(p *Progress) Tool {
	t.progress = p
	return t
}

// Packages returns the number of packages that the build has started to compile, and an upper
// bound for that number. The bound may never be reached, because packages in Go's build cache are
// not compiled. Both results are 0 while no build is running.
func (p *Progress) Packages() (started, atMost int) {
	build := p.current.Load()
	if build == nil {
		return 0, 0
	}

	// The go command prints no progress, but it creates a directory such as
	// $GOTMPDIR/go-build123/b001 for each package that it compiles. Read errors are ignored,
	// because the directories disappear when the build ends.
	workDirs, _ := os.ReadDir(build.tempDir)
	for _, workDir := range workDirs {
		packageDirs, _ := os.ReadDir(filepath.Join(build.tempDir, workDir.Name()))
		started += len(packageDirs)
	}
	return min(started, build.packageCount), build.packageCount
}

// track makes p report on the build whose GOTMPDIR is tempDir, until stop is called. If p is nil,
// track does nothing, and avoids the cost of calling listPackages.
func (p *Progress) track(tempDir string, listPackages func() ([]dependency, error)) (stop func()) {
	if p == nil {
		return func() {}
	}
	packages, _ := listPackages() // the build itself will report an error
	build := &activeBuild{tempDir: tempDir, packageCount: len(packages)}
	p.current.Store(build)
	return func() { p.current.CompareAndSwap(build, nil) }
}
