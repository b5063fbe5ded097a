package system

import (
	"io/fs"
	"os"
	"path"
	"syscall"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/memfs"
)

// This file has the system calls that take the names of files. Each has the name of the stand-in
// that the code has called, op, which reports use.

// pathError returns an error as package os has it, or nil.
func pathError(call, name string, err error) error {
	if err == nil {
		return nil
	}
	return &fs.PathError{Op: call, Path: name, Err: err}
}

// checked returns the error of a system call, and tells the run of those that a report must know
// of, even if the code ignores them. system.mu is not held.
func (p *Process) checked(op, name string, err error) error {
	switch err {
	case memfs.ErrUnknown:
		return p.Unmodelled(op + " of " + name)
	case syscall.EACCES, syscall.EXDEV:
		p.Mistakenf("%s: %v", caller().place.locate(contract.Verbatim(op)), err)
	case syscall.ENOSPC:
		p.Mistakenf("%s: a simulated file holds at most %d MB",
			caller().place.locate(contract.Verbatim(op)), largest>>20)
	}
	return err
}

// change takes a step and then calls f, which changes names or files. If f succeeds, the history
// gets an event with text.
func (p *Process) change(op, name, text string, f func(Step) error) error {
	step := p.Step(Use, op, name)
	p.system.mu.Lock()
	err := f(step)
	p.system.mu.Unlock()
	if err == nil {
		p.changed(trace.KindReplace, text, 0)
	}
	return p.checked(op, name, err)
}

// changed records a change as the kit's disk would, and lets the scenario look.
func (p *Process) changed(kind, text string, bytes int) {
	if w := p.system.world; w != nil {
		w.Record(sim.Event{Kind: kind, Node: p.Name, Text: text, Bytes: bytes})
		p.system.OnChange(p)
	}
}

// Mkdir is os.Mkdir.
func (p *Process) Mkdir(op, name string, perm fs.FileMode) error {
	return pathError("mkdir", name, p.change(op, name, name, func(Step) error {
		_, err := p.dir.Make(name, fs.ModeDir, perm)
		return err
	}))
}

// Remove is os.Remove.
func (p *Process) Remove(op, name string) error {
	return pathError("remove", name, p.change(op, name, name, func(step Step) error {
		node, _ := p.dir.Lookup(name)
		err := p.dir.Remove(name)
		if err == nil {
			p.noteRemoved(name, node, step)
		}
		return err
	}))
}

// Rename is os.Rename.
func (p *Process) Rename(from, to string) error {
	return p.twoNames("rename", "os.Rename", from, to, (*memfs.Node).Rename)
}

// Link is os.Link.
func (p *Process) Link(from, to string) error {
	return p.twoNames("link", "os.Link", from, to, (*memfs.Node).Link)
}

func (p *Process) twoNames(call, op, from, to string,
	f func(dir *memfs.Node, from, to string) error) error {
	err := p.change(op, from+" → "+to, from+" "+to, func(step Step) error {
		replaced, _ := p.dir.Lookup(to)
		err := f(p.dir, from, to)
		if err == nil {
			p.noteNamed(to, replaced, step)
		}
		return err
	})
	if err != nil {
		return &os.LinkError{Op: call, Old: from, New: to, Err: err}
	}
	return nil
}

// Truncate is os.Truncate.
func (p *Process) Truncate(name string, size int64) error {
	return pathError("truncate", name, p.change("os.Truncate", name, name, func(step Step) error {
		if size < 0 {
			return syscall.EINVAL
		}
		if node, err := p.dir.Lookup(name); err == nil && !node.IsDir() && !node.Mode.IsRegular() {
			return syscall.EINVAL
		}
		node, err := p.dir.Open(name, os.O_WRONLY, 0)
		if err == nil {
			err = p.truncate(node, name, size, step)
		}
		return err
	}))
}

// look takes a step and then calls f with a node, if there is one.
func (p *Process) look(op, name string, f func(*memfs.Node) error) error {
	p.Step(Look, op, name)
	p.system.mu.Lock()
	node, err := p.dir.Lookup(name)
	if err == nil {
		err = f(node)
	}
	p.system.mu.Unlock()
	return p.checked(op, name, err)
}

// Stat is os.Stat; call is "stat" or "lstat".
func (p *Process) Stat(op, call, name string) (info fs.FileInfo, err error) {
	err = p.look(op, name, func(node *memfs.Node) error {
		info = node.Info(path.Base(name))
		return nil
	})
	return info, pathError(call, name, err)
}

// Chmod is os.Chmod.
func (p *Process) Chmod(name string, mode fs.FileMode) error {
	err := p.look("os.Chmod", name, func(node *memfs.Node) error { return node.Chmod(mode) })
	if err == nil {
		p.system.OnChange(p)
	}
	return pathError("chmod", name, err)
}

// Chdir is os.Chdir.
func (p *Process) Chdir(name string) error {
	return pathError("chdir", name, p.look("os.Chdir", name, func(dir *memfs.Node) error {
		if !dir.IsDir() {
			return memfs.ENOTDIR
		}
		if err := dir.Allows(memfs.Search); err != nil {
			return err
		}
		p.dir = dir
		return nil
	}))
}

// Dir is os.Getwd.
func (p *Process) Dir() (string, error) {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	if p.dir.Removed() {
		return "", os.NewSyscallError("getwd", memfs.ENOENT)
	}
	return p.dir.Path(), nil
}
