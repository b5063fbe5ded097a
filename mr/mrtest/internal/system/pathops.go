package system

import (
	"io/fs"
	"os"
	"path"
	"syscall"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/memfs"
)

// This file implements the system calls that operate on paths. A parameter op is the function that
// the code under test has called, such as "os.MkdirAll". Reports show that name.

// runLookup takes a [Step] and looks up the named file. If the file exists, runLookup passes it to
// visit, with the system locked.
func (p *Process) runLookup(op, name string, visit func(*memfs.Node) error) error {
	p.Step(KindLookup, op, name)
	p.system.mu.Lock()
	node, err := p.dir.Lookup(name)
	if err == nil {
		err = visit(node)
	}
	p.system.mu.Unlock()
	return p.reportError(op, name, err)
}

// runChange takes a [Step] and calls change with the system locked. If change succeeds, the run's
// trace gets an event with eventText.
func (p *Process) runChange(op, name, eventText string, change func(Step) error) error {
	step := p.Step(KindFileIO, op, name)
	p.system.mu.Lock()
	err := change(step)
	p.system.mu.Unlock()
	if err != nil {
		return p.reportError(op, name, err)
	}
	p.publishChange(trace.KindReplace, eventText, 0)
	return nil
}

// publishChange adds a disk event to the run's trace, and calls [System.OnChange].
func (p *Process) publishChange(kind, text string, bytes int) {
	if w := p.system.world; w != nil {
		w.Record(sim.Event{Kind: kind, Node: p.Name, Text: text, Bytes: bytes})
		p.system.OnChange(p)
	}
}

// Mkdir implements os.Mkdir.
func (p *Process) Mkdir(op, name string, perm fs.FileMode) error {
	err := p.runChange(op, name, name, func(Step) error {
		_, err := p.dir.Make(name, fs.ModeDir, perm)
		return err
	})
	return pathError("mkdir", name, err)
}

// Remove implements os.Remove.
func (p *Process) Remove(op, name string) error {
	err := p.runChange(op, name, name, func(step Step) error {
		node, _ := p.dir.Lookup(name) // Remove reports a missing file
		if err := p.dir.Remove(name); err != nil {
			return err
		}
		p.recordRemove(name, node, step)
		return nil
	})
	return pathError("remove", name, err)
}

// Rename implements os.Rename.
func (p *Process) Rename(from, to string) error {
	return p.linkOrRename("rename", "os.Rename", from, to, (*memfs.Node).Rename)
}

// Link implements os.Link.
func (p *Process) Link(from, to string) error {
	return p.linkOrRename("link", "os.Link", from, to, (*memfs.Node).Link)
}

// linkOrRename gives a file a new name by calling apply on the working directory.
func (p *Process) linkOrRename(syscallName, op, from, to string,
	apply func(dir *memfs.Node, from, to string) error) error {
	err := p.runChange(op, from+" → "+to, from+" "+to, func(step Step) error {
		replaced, _ := p.dir.Lookup(to) // nil if the new name is unused
		if err := apply(p.dir, from, to); err != nil {
			return err
		}
		p.recordLink(to, replaced, step)
		return nil
	})
	if err != nil {
		return &os.LinkError{Op: syscallName, Old: from, New: to, Err: err}
	}
	return nil
}

// Truncate implements os.Truncate.
func (p *Process) Truncate(name string, size int64) error {
	err := p.runChange("os.Truncate", name, name, func(step Step) error {
		node, err := p.dir.Lookup(name)
		isSpecialFile := err == nil && !node.IsDir() && !node.Mode.IsRegular()
		if size < 0 || isSpecialFile {
			return syscall.EINVAL
		}
		node, err = p.dir.Open(name, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		return p.truncate(node, name, size, step)
	})
	return pathError("truncate", name, err)
}

// Stat implements os.Stat and os.Lstat. syscallName, "stat" or "lstat", appears in errors.
func (p *Process) Stat(op, syscallName, name string) (fs.FileInfo, error) {
	var info fs.FileInfo
	err := p.runLookup(op, name, func(node *memfs.Node) error {
		info = node.Info(path.Base(name))
		return nil
	})
	return info, pathError(syscallName, name, err)
}

// Chmod implements os.Chmod.
func (p *Process) Chmod(name string, mode fs.FileMode) error {
	err := p.runLookup("os.Chmod", name, func(node *memfs.Node) error { return node.Chmod(mode) })
	if err != nil {
		return pathError("chmod", name, err)
	}
	p.system.OnChange(p)
	return nil
}

// Chdir implements os.Chdir.
func (p *Process) Chdir(name string) error {
	err := p.runLookup("os.Chdir", name, func(dir *memfs.Node) error {
		if !dir.IsDir() {
			return memfs.ENOTDIR
		}
		if err := dir.Allows(memfs.Search); err != nil {
			return err
		}
		p.dir = dir
		return nil
	})
	return pathError("chdir", name, err)
}

// Getwd implements os.Getwd.
func (p *Process) Getwd() (string, error) {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	if p.dir.Removed() {
		return "", os.NewSyscallError("getwd", memfs.ENOENT)
	}
	return p.dir.Path(), nil
}

// absolutePath resolves name against the working directory. system.mu must be held.
func (p *Process) absolutePath(name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(p.dir.Path(), name)
}
