package suites

import (
	"context"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// Newer is the module with the labs that the course has had since 2025. It is below this one, and
// has this path since the course's code imports them from there.
const (
	Newer    = "6.5840"
	NewerDir = "main/" + Newer
)

// findNewer finds the module of the newer labs below this one.
func (c *Catalog) findNewer(root string) {
	dir := filepath.Join(root, NewerDir)
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
		c.newer = dir
	}
}

// isNewer reports whether a directory is in the module of the newer labs.
func (c *Catalog) isNewer(dir string) bool {
	const slash = string(filepath.Separator)
	return c.newer != "" && strings.HasPrefix(dir+slash, c.newer+slash)
}

// LoadNewer adds the newer labs to the catalog. It takes as long as [Load], so call it only for
// all labs, or for one that is not in the catalog.
func (c *Catalog) LoadNewer(ctx context.Context) error {
	if c.newer == "" || c.loaded {
		return nil
	}
	packages, err := c.tool.In(c.newer).List(ctx, Newer+"/...")
	if err != nil {
		return err
	}
	// Their names must not depend on the catalog: a handout has only one lab.
	older := []string{"raft", "kvraft", "shardkv"}
	c.add(packages, Newer, c.newer, func(name string) string {
		if name == "kvsrv" { // that of 2025, kvsrv1, has this short name
			return "kvsrv2024"
		}
		short := strings.TrimSuffix(path.Base(name), "1")
		if slices.Contains(older, short) {
			return name // kvraft1, since kvraft is another lab
		}
		return short
	})
	c.loaded = true
	return nil
}
