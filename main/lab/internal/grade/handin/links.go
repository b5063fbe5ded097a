package handin

import (
	"maps"
	"path"
	"path/filepath"
	"slices"
)

// A [Copy] contains no links, because they could point outside the submission. Links are collected
// in Copy.pendingLinks during unpacking, and then replaced by copies of their targets.

const (
	maxLinks     = 1000
	maxLinkChain = 8 // longest chain of links to links that is resolved
)

// addSymlink records a symbolic link from an archive.
func (c *Copy) addSymlink(name, target string) {
	if !path.IsAbs(target) {
		target = path.Join(path.Dir(name), c.unixName(target))
	}
	c.pendingLinks[name] = target
}

// diskLinkTarget resolves a symbolic link on disk, and returns the path that its target will have
// within the Copy once the folder root is copied to destDir. It returns "" if the link is broken.
func (c *Copy) diskLinkTarget(link, root, destDir string) string {
	target, err := filepath.EvalSymlinks(link)
	if err != nil {
		return ""
	}
	relative, err := filepath.Rel(root, target)
	if err != nil {
		return ""
	}
	return path.Join(destDir, c.unixName(filepath.ToSlash(relative)))
}

// resolveLinks replaces the pending links by copies of their targets. Links whose target is not in
// the submission are listed in [Copy.Omitted].
func (c *Copy) resolveLinks() error {
	if len(c.pendingLinks) > maxLinks {
		return Refuse("it has more than %d links", maxLinks)
	}
	// Each pass resolves one more link of every chain.
	for range maxLinkChain {
		files := c.fileNames()
		for _, link := range slices.Sorted(maps.Keys(c.pendingLinks)) {
			if err := c.resolveLink(link, c.pendingLinks[link], files); err != nil {
				return err
			}
		}
	}

	for _, link := range slices.Sorted(maps.Keys(c.pendingLinks)) {
		c.Omitted = append(c.Omitted, link+" (a link to no file of the submission)")
	}
	clear(c.pendingLinks)
	return nil
}

// resolveLink replaces link by a copy of target, which is a file or a directory. The argument
// files lists the names of all files in the Copy. The link stays pending if none of them is at or
// below target.
func (c *Copy) resolveLink(link, target string, files []string) error {
	if isWithin(target, link) { // A link to its own ancestor is a cycle, and is dropped.
		delete(c.pendingLinks, link)
		return nil
	}
	for _, file := range files {
		relative, ok := relativeTo(target, file)
		if !ok {
			continue
		}
		delete(c.pendingLinks, link)
		if err := c.duplicateFile(file, path.Join(link, relative)); err != nil {
			return err
		}
	}
	return nil
}
