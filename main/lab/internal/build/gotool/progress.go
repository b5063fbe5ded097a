package gotool

import (
	"os"
	"path/filepath"
	"sync/atomic"
)

// Progress tells how far the latest build of a tool is. The zero value is ready for use.
type Progress struct{ build atomic.Pointer[running] }

// running is a go command that builds.
type running struct {
	temp     string // its GOTMPDIR
	packages int    // including those that Go's cache has
}

// WithProgress returns a tool whose builds report to p.
func (t Tool) WithProgress(p *Progress) Tool {
	t.progress = p
	return t
}

// Packages returns how many packages the build has begun to compile, and how many it may have to.
// It skips those in Go's cache without a word. Both numbers are 0 while nothing is built.
func (p *Progress) Packages() (begun, atMost int) {
	r := p.build.Load()
	if r == nil {
		return 0, 0
	}
	// go test -c prints no progress, but makes a folder for each package that it compiles.
	work, _ := os.ReadDir(r.temp)
	for _, w := range work {
		folders, _ := os.ReadDir(filepath.Join(r.temp, w.Name()))
		begun += len(folders)
	}
	return min(begun, r.packages), r.packages
}

// follow makes p, which may be nil, report on a build until stop is called.
func (p *Progress) follow(temp string, packages func() ([]dependency, error)) (stop func()) {
	if p == nil {
		return func() {}
	}
	all, _ := packages() // the build reports the error
	r := &running{temp, len(all)}
	p.build.Store(r)
	return func() { p.build.CompareAndSwap(r, nil) }
}
