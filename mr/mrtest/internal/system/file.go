package system

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"
	"syscall"
	"time"

	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/memfs"
)

// A File replaces os.File. Its exported methods behave like those of os.File on Linux.
type File struct {
	*file
}

// file is the state of an open file. As in package os, copies of a File share this state.
type file struct {
	openStep Step // the step that opened the file
	system   *System
	name     string
	flag     int       // the flags of os.OpenFile
	isLog    bool      // whether the file is a console, /dev/null, or named like a log
	console  io.Writer // receives the output of a console; nil for other files

	// The remaining fields are guarded by system.mu.
	node          *memfs.Node
	offset        int
	unreadEntries []dirEntry // what Readdir has yet to return; nil before its first call
	wasRead       bool       // whether this open file is counted in [fileHistory.readers]
	isClosed      bool
	hasTornWrite  bool // whether a fault has interrupted a write that is still incomplete
}

const (
	megabyte = 1 << 20
	// maxFileSize is the size beyond which writes fail with ENOSPC. It keeps an endless loop of
	// writes from using up all memory.
	maxFileSize = 64 * megabyte
)

// Open implements os.OpenFile. op is the function that the code under test has called, such as
// "os.Create".
func (p *Process) Open(op, name string, flag int, perm fs.FileMode) (*File, error) {
	if name == "/dev/stdout" || name == "/dev/stderr" {
		return Console(name), nil
	}
	f := &File{file: &file{system: p.system, name: name, flag: flag, isLog: isLogName(name)}}
	switch {
	case name == Null: // usually the destination of a disabled logger
		f.isLog = true
	case f.isWritable():
		f.openStep = p.Step(KindFileIO, op, name)
	default:
		f.openStep = p.Step(KindLookup, op, name)
	}

	p.system.mu.Lock()
	existing, _ := p.dir.Lookup(name)
	node, err := p.dir.Open(name, flag, perm)
	truncates := err == nil && flag&os.O_TRUNC != 0 && len(node.Data) > 0
	switch {
	case errors.Is(err, fs.ErrNotExist):
		p.recordFailedOpen(name, f.openStep)
	case truncates:
		err = p.truncate(node, name, 0, f.openStep)
	case err == nil && existing == nil:
		p.recordLink(name, nil, f.openStep)
	}
	p.system.mu.Unlock()
	if err != nil {
		return nil, pathError("open", name, p.reportError(op, name, err))
	}

	f.node = node
	if truncates {
		p.publishChange(trace.KindReplace, name, 0)
	}
	return f, nil
}

// isLogName reports whether a file is named like a log, such as "worker.log" or "Logfile".
func isLogName(name string) bool {
	return strings.Contains(strings.ToLower(path.Base(name)), "log")
}

// isLogging reports whether an operation on the file is logging, and so not part of the job.
// Logging takes no [Step]: the logger may hold a real mutex, and virtual time cannot advance while
// another goroutine waits for that mutex.
func (f *File) isLogging(site callSite) bool { return f.isLog || site.inLogger }

// isWritable reports whether the file is open for writing. As on Linux, a file that was opened
// with both O_WRONLY and O_RDWR can be neither read nor written.
func (f *File) isWritable() bool {
	mode := f.flag & (os.O_WRONLY | os.O_RDWR)
	return mode == os.O_WRONLY || mode == os.O_RDWR
}

func (f *File) isReadable() bool   { return f.flag&os.O_WRONLY == 0 }
func (f *File) isAppendOnly() bool { return f.flag&os.O_APPEND != 0 }
func (f *File) isDevice() bool     { return f.node.Mode&fs.ModeDevice != 0 }

// runStep takes a [Step] named op, unless the caller is logging. It then runs operation as
// [File.runLocked] does.
func (f *File) runStep(syscallName, op string, operation func(*Process, Step) error) error {
	if f == nil {
		return fs.ErrInvalid
	}
	p := currentOrNil()
	site := findCallSite()
	var step Step
	if !f.isLogging(site) {
		step = Current().takeStep(site.newStep(KindFileIO, op, f.name))
	} else if p == nil {
		return pathError(syscallName, f.name, fs.ErrClosed)
	}
	return f.runLocked(syscallName, func() error { return operation(p, step) })
}

// runLocked runs operation with the system locked, or fails if the file is closed. It wraps error
// numbers in an fs.PathError, as package os does.
func (f *File) runLocked(syscallName string, operation func() error) error {
	var err error
	f.system.Inspect(func() {
		if f.isClosed {
			err = pathError(syscallName, f.name, fs.ErrClosed)
		} else {
			err = operation()
		}
	})
	if err == nil || err == io.EOF {
		return err
	}

	if p := currentOrNil(); p != nil {
		err = p.reportError(syscallName, f.name, err)
	}
	switch err.(type) {
	case syscall.Errno, memfs.Errno:
		return pathError(syscallName, f.name, err)
	}
	return err
}

// waitForTransfer sleeps for as long as reading or writing n bytes takes. See [System.ByteTime].
func (f *File) waitForTransfer(n int) {
	if n <= 0 || f.system.ByteTime <= 0 {
		return
	}
	if !f.isDevice() && !f.isLogging(findCallSite()) {
		Current().Sleep(time.Duration(n) * f.system.ByteTime)
	}
}

// Name returns the name by which the file was opened.
func (f *File) Name() string { return f.name }

// Seek sets the offset of the next read or write, and returns the new offset.
func (f *File) Seek(offset int64, whence int) (int64, error) {
	if f == nil {
		return 0, fs.ErrInvalid
	}
	err := f.runLocked("seek", func() error {
		if f.isDevice() {
			return memfs.ErrUnknown
		}
		switch whence {
		case io.SeekStart: // offset is already absolute
		case io.SeekCurrent:
			offset += int64(f.offset)
		case io.SeekEnd:
			offset += int64(len(f.node.Data))
		default:
			return syscall.EINVAL
		}
		if offset < 0 {
			return syscall.EINVAL
		}
		f.offset = int(offset)
		f.unreadEntries = nil
		return nil
	})
	if err != nil {
		return 0, err
	}
	return offset, nil
}

// Sync has nothing to flush, because only processes crash, and never the file system.
func (f *File) Sync() error {
	return f.runStep("sync", "Sync", func(*Process, Step) error {
		if f.isDevice() {
			return syscall.EINVAL
		}
		return nil
	})
}

// Close closes the file.
func (f *File) Close() error {
	return f.runStep("close", "Close", func(p *Process, _ Step) error {
		f.isClosed = true
		f.recordClose(p)
		return nil
	})
}

// Stat describes the file.
func (f *File) Stat() (fs.FileInfo, error) {
	var info fs.FileInfo
	err := f.runStep("stat", "Stat", func(*Process, Step) error {
		info = f.node.Info(path.Base(f.name))
		return nil
	})
	return info, err
}

// Chmod changes the file's permissions.
func (f *File) Chmod(mode fs.FileMode) error {
	err := f.runStep("chmod", "Chmod", func(*Process, Step) error { return f.node.Chmod(mode) })
	if err != nil {
		return err
	}
	if p := currentOrNil(); p != nil {
		p.system.OnChange(p)
	}
	return nil
}
