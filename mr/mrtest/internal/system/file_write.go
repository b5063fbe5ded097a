package system

import (
	"errors"
	"io/fs"
	"syscall"

	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/memfs"
)

// Write writes b at the current offset, or at the end if the file was opened with O_APPEND.
func (f *File) Write(b []byte) (int, error) {
	if f == nil {
		return 0, fs.ErrInvalid
	}
	return f.write(b, &f.offset)
}

// WriteString is like Write, but takes a string.
func (f *File) WriteString(s string) (int, error) { return f.Write([]byte(s)) }

// WriteAt writes b at the given offset.
func (f *File) WriteAt(b []byte, offset int64) (int, error) {
	switch {
	case f == nil:
		return 0, fs.ErrInvalid
	case f.isAppendOnly():
		return 0, errors.New("os: invalid use of WriteAt on file opened with O_APPEND")
	case offset < 0:
		return 0, pathError("writeat", f.name, errors.New("negative offset"))
	case len(b) == 0:
		return 0, nil
	}
	position := int(min(offset, maxFileSize))
	return f.write(b, &position)
}

// write writes b at *offset and advances *offset. The write is atomic unless the process is killed
// or frozen during it. In that case the write is torn: a prefix of b is written at once, and the
// rest only if the process resumes.
func (f *File) write(b []byte, offset *int) (int, error) {
	if f.isDevice() {
		return f.writeDevice(b)
	}
	site := findCallSite()
	if f.isLogging(site) {
		return f.writeLog(b, offset)
	}

	p := Current()
	step := site.newStep(KindFileIO, OpWrite, f.name)
	f.waitForTransfer(len(b))
	p.beginStep(step)
	written, restOffset := f.tearWrite(p, step, b, offset)
	p.finishStep()

	err := f.runLocked("write", func() error {
		if written == 0 {
			return f.writeLocked(p, step, b, offset)
		}
		f.hasTornWrite = false
		return f.writeLocked(p, step, b[written:], &restOffset)
	})
	if err != nil {
		return written, err
	}
	p.publishChange(trace.KindAppend, f.name, len(b)-written)
	return len(b), nil
}

// tearWrite writes a random prefix of b if a fault has hit the process. It returns the length of
// the prefix, which is 0 if the write is not torn, and the offset at which the rest belongs.
//
// A freeze does not tear an append, because on Linux other appends would wait for the frozen one.
// Other writes through the same File would wait too, so they are not torn, and are placed after
// the whole of b.
func (f *File) tearWrite(p *Process, step Step, b []byte, offset *int) (written, restOffset int) {
	tornByFreeze := p.isFrozen() && !f.isAppendOnly()
	if !tornByFreeze && !p.wasKilled() {
		return 0, 0
	}
	prefixLen := int(p.Draw(int64(max(len(b), 1))))

	// Errors are dropped here. They recur, and are reported, when the rest is written.
	_ = f.runLocked("write", func() error {
		if prefixLen == 0 || f.hasTornWrite {
			return nil
		}
		if err := f.writeLocked(p, step, b[:prefixLen], offset); err != nil {
			return nil
		}
		f.hasTornWrite = true
		written = prefixLen
		restOffset = *offset
		*offset += len(b) - prefixLen
		return nil
	})
	if written > 0 {
		p.publishChange(trace.KindAppend, f.name, written)
	}
	return written, restOffset
}

// writeLog writes a logger's output, which takes no time. If the process is dead, writeLog drops
// the data but still returns, so that the logger releases its lock.
func (f *File) writeLog(b []byte, offset *int) (int, error) {
	if currentOrNil() == nil {
		return len(b), nil
	}
	err := f.runLocked("write", func() error { return f.writeLocked(nil, Step{}, b, offset) })
	if err != nil {
		return 0, err
	}
	return len(b), nil
}

// writeLocked stores b at *offset and advances *offset. It records the write in the file's history
// unless p is nil. system.mu must be held.
func (f *File) writeLocked(p *Process, step Step, b []byte, offset *int) error {
	if !f.isWritable() {
		return syscall.EBADF
	}
	if f.isAppendOnly() && len(b) > 0 {
		*offset = len(f.node.Data)
	}
	if *offset > maxFileSize-len(b) {
		return syscall.ENOSPC
	}

	if p != nil {
		f.recordWrite(p, step)
	}
	f.node.WriteAt(b, *offset)
	*offset += len(b)
	return nil
}

// Truncate changes the size of the file.
func (f *File) Truncate(size int64) error {
	err := f.runStep("truncate", "Truncate", func(p *Process, step Step) error {
		if size < 0 || !f.isWritable() || f.isDevice() {
			return syscall.EINVAL
		}
		return p.truncate(f.node, f.name, size, step)
	})
	if err == nil && !f.isLog {
		Current().publishChange(trace.KindReplace, f.name, 0)
	}
	return err
}

// truncate resizes a file and records the change in the file's history. system.mu must be held.
func (p *Process) truncate(node *memfs.Node, name string, size int64, step Step) error {
	if size > maxFileSize {
		return syscall.ENOSPC
	}
	p.recordTruncate(node, name, int(size), step)
	node.Truncate(int(size))
	return nil
}
