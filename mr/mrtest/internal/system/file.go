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

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/memfs"
)

// A File is an os.File. Its exported methods are those of that type, and behave as on Linux.
type File struct {
	*file // which copies of a File share
}

type file struct {
	opened Step
	system *System
	name   string
	flag   int
	isLog  bool      // by its name: see File.logs
	sink   io.Writer // gets what is written to a console; nil for other files

	// Guarded by system.mu.
	node    *memfs.Node
	offset  int
	unread  []entry // of a directory; nil before the first look
	closed  bool
	tearing bool // a fault has hit a write, which is not finished
}

// largest is the size at which the disk is full for a file. A write in an endless loop must not
// take all memory.
const largest = 64 << 20

// Console returns a file whose lines appear in the trace of a run.
func Console(name string) *File {
	return &File{&file{system: Current().system, name: name, flag: os.O_RDWR, isLog: true,
		node: &memfs.Node{Mode: device}, sink: sim.Printing(nowhere{})}}
}

// nowhere is like io.Discard, which the simulator would not show.
type nowhere struct{}

func (nowhere) Write(b []byte) (int, error) { return len(b), nil }

// Open is os.OpenFile.
func (p *Process) Open(op, name string, flag int, perm fs.FileMode) (*File, error) {
	if name == "/dev/stdout" || name == "/dev/stderr" {
		return Console(name), nil
	}
	f := &File{&file{system: p.system, name: name, flag: flag, isLog: isLog(name)}}
	kind := Look
	if f.writes() {
		kind = Use
	}
	var step Step
	if name == Null { // where logs go that nobody wants
		f.isLog = true
	} else {
		step = p.Step(kind, op, name)
	}
	p.system.mu.Lock()
	before, _ := p.dir.Lookup(name)
	node, err := p.dir.Open(name, flag, perm)
	emptied := err == nil && flag&os.O_TRUNC != 0 && len(node.Data) > 0
	switch {
	case errors.Is(err, fs.ErrNotExist):
		p.noteMissed(name, step)
	case emptied:
		err = p.truncate(node, name, 0, step)
	case err == nil && before == nil:
		p.noteNamed(name, nil, step)
	}
	p.system.mu.Unlock()
	if err != nil {
		return nil, pathError("open", name, p.checked(op, name, err))
	}
	f.node, f.opened = node, step
	if emptied {
		p.changed(trace.KindReplace, name, 0)
	}
	return f, nil
}

func isLog(name string) bool { return strings.Contains(strings.ToLower(path.Base(name)), "log") }

// logs reports whether a use of the file is logging. That is no part of the job, and takes no
// steps: the logger may hold a lock for which virtual time can't wait.
func (f *File) logs(from origin) bool { return f.isLog || from.logger }

// A file that is opened with both O_WRONLY and O_RDWR can be neither read nor written.
func (f *File) writes() bool { return (f.flag&os.O_WRONLY != 0) != (f.flag&os.O_RDWR != 0) }
func (f *File) reads() bool  { return f.flag&os.O_WRONLY == 0 }

func (f *File) isDevice() bool { return f.node.Mode&fs.ModeDevice != 0 }

// truncate gives a file another size. system.mu is held.
func (p *Process) truncate(node *memfs.Node, name string, size int64, step Step) error {
	if size > largest {
		return syscall.ENOSPC
	}
	p.noteTruncated(node, name, int(size), step)
	node.Truncate(int(size))
	return nil
}

// use takes a step and then calls do, if the file is open. It returns an error of the system call
// as package os does, and other errors as they are.
func (f *File) use(call, op string, do func(*Process, Step) error) error {
	if f == nil {
		return fs.ErrInvalid
	}
	p := calling()
	step := Step{}
	from := caller()
	if !f.logs(from) {
		step = Current().take(from.step(Use, op, f.name))
	} else if p == nil {
		return pathError(call, f.name, fs.ErrClosed)
	}
	return f.locked(call, func() error { return do(p, step) })
}

func (f *File) locked(call string, do func() error) error {
	var err error
	f.system.Inspect(func() {
		if err = pathError(call, f.name, fs.ErrClosed); !f.closed {
			err = do()
		}
	})
	if err != nil && err != io.EOF {
		if p := calling(); p != nil {
			err = p.checked(call, f.name, err)
		}
	}
	switch err.(type) {
	case syscall.Errno, memfs.Errno:
		return pathError(call, f.name, err)
	}
	return err
}

// Name returns the name by which the file was opened.
func (f *File) Name() string { return f.name }

// Read reads from the present offset.
func (f *File) Read(b []byte) (n int, err error) {
	err = f.use("read", "Read", func(p *Process, step Step) (err error) {
		n, err = f.readAt(p, step, b, f.offset)
		f.offset += n
		return err
	})
	f.transfer(n)
	return n, err
}

// ReadAt reads from an offset.
func (f *File) ReadAt(b []byte, offset int64) (n int, err error) {
	if f != nil && offset < 0 {
		return 0, pathError("readat", f.name, errors.New("negative offset"))
	} else if f != nil && len(b) == 0 {
		return 0, nil
	}
	err = f.use("read", "ReadAt", func(p *Process, step Step) (err error) {
		if n, err = f.readAt(p, step, b, int(offset)); err == nil && n < len(b) {
			return io.EOF
		}
		return err
	})
	f.transfer(n)
	return n, err
}

// transfer takes the time for some bytes: see [System.ByteTime].
func (f *File) transfer(bytes int) {
	if bytes > 0 && f.system.ByteTime > 0 && !f.isDevice() && !f.logs(caller()) {
		Current().Sleep(time.Duration(bytes) * f.system.ByteTime)
	}
}

func (f *File) readAt(p *Process, step Step, b []byte, offset int) (int, error) {
	switch {
	case len(b) == 0:
		return 0, nil
	case !f.reads():
		return 0, syscall.EBADF
	case f.node.IsDir():
		return 0, syscall.EISDIR
	case f.isDevice():
		return p.readDevice(f.node, b)
	}
	if offset == 0 {
		f.system.historyOf(f.node).reads++
	}
	if offset >= len(f.node.Data) {
		f.noteReadToEnd(p, step)
		return 0, io.EOF
	}
	return copy(b, f.node.Data[offset:]), nil
}

// Write writes at the present offset, or appends.
func (f *File) Write(b []byte) (int, error) {
	if f == nil {
		return 0, fs.ErrInvalid
	}
	return f.write(b, &f.offset)
}

// WriteString is Write for a string.
func (f *File) WriteString(s string) (int, error) { return f.Write([]byte(s)) }

// WriteAt writes at an offset.
func (f *File) WriteAt(b []byte, offset int64) (int, error) {
	switch {
	case f == nil:
		return 0, fs.ErrInvalid
	case f.flag&os.O_APPEND != 0:
		return 0, errors.New("os: invalid use of WriteAt on file opened with O_APPEND")
	case offset < 0:
		return 0, pathError("writeat", f.name, errors.New("negative offset"))
	case len(b) == 0:
		return 0, nil
	}
	at := int(min(offset, largest))
	return f.write(b, &at)
}

// write is atomic, unless a fault hits the process: then a part is written first.
func (f *File) write(b []byte, offset *int) (int, error) {
	if f.isDevice() {
		return f.writeDevice(b)
	}
	from := caller()
	if f.logs(from) {
		return f.log(b, offset)
	}
	p := Current()
	step := from.step(Use, "Write", f.name)
	f.transfer(len(b))
	p.begin(step)
	torn := f.tear(p, step, b, offset)
	if torn.written > 0 {
		offset = &torn.rest
	}
	p.finish()
	err := f.locked("write", func() error {
		f.tearing = f.tearing && torn.written == 0
		return f.put(p, step, b[torn.written:], offset)
	})
	if err != nil {
		return torn.written, err
	}
	p.changed(trace.KindAppend, f.name, len(b)-torn.written)
	return len(b), nil
}

// writeDevice is write for a device, which takes no step.
func (f *File) writeDevice(b []byte) (int, error) {
	err := f.locked("write", func() error {
		if !f.writes() {
			return syscall.EBADF
		}
		return nil
	})
	switch {
	case err != nil:
		return 0, err
	case f.sink != nil:
		return f.sink.Write(b)
	}
	return len(b), nil
}

// log is write for a logger. The goroutine of a dead process goes on, so that the logger releases
// its lock, but writes nothing.
func (f *File) log(b []byte, offset *int) (int, error) {
	if calling() == nil {
		return len(b), nil
	}
	err := f.locked("write", func() error { return f.put(nil, Step{}, b, offset) })
	if err != nil {
		return 0, err
	}
	return len(b), nil
}

// A tornWrite is the first part of a write.
type tornWrite struct {
	written int // 0 if the write is not torn
	rest    int // the offset of the second part
}

// tear writes the first part of b if a fault has hit the process. An append is torn only by a
// kill, since other appends would wait for a frozen one. So would the other writes to this File:
// they stay whole, and go behind this one.
func (f *File) tear(p *Process, step Step, b []byte, offset *int) (torn tornWrite) {
	if killed, frozen := p.hit(); !killed && (!frozen || f.flag&os.O_APPEND != 0) {
		return torn
	}
	n := int(p.Draw(int64(max(len(b), 1))))
	_ = f.locked("write", func() error { // the second part reports an error
		if n > 0 && !f.tearing && f.put(p, step, b[:n], offset) == nil {
			f.tearing = true
			torn = tornWrite{n, *offset}
			*offset += len(b) - n
		}
		return nil
	})
	if torn.written > 0 {
		p.changed(trace.KindAppend, f.name, n)
	}
	return torn
}

// put writes at an offset, which it advances. p is nil for a log. system.mu is held.
func (f *File) put(p *Process, step Step, b []byte, offset *int) error {
	if !f.writes() {
		return syscall.EBADF
	}
	if f.flag&os.O_APPEND != 0 && len(b) > 0 {
		*offset = len(f.node.Data)
	}
	if *offset > largest-len(b) {
		return syscall.ENOSPC
	}
	if p != nil {
		f.noteWrite(p, step)
	}
	f.node.WriteAt(b, *offset)
	*offset += len(b)
	return nil
}

// Seek sets the offset.
func (f *File) Seek(offset int64, whence int) (int64, error) {
	if f == nil {
		return 0, fs.ErrInvalid
	}
	err := f.locked("seek", func() error {
		if f.isDevice() {
			return memfs.ErrUnknown
		}
		from := []int{0, f.offset, len(f.node.Data)}
		if whence < 0 || whence >= len(from) || offset+int64(from[whence]) < 0 {
			return syscall.EINVAL
		}
		offset += int64(from[whence])
		f.offset = int(offset)
		f.unread = nil
		return nil
	})
	if err != nil {
		return 0, err
	}
	return offset, nil
}

// Truncate changes the size of the file.
func (f *File) Truncate(size int64) error {
	err := f.use("truncate", "Truncate", func(p *Process, step Step) error {
		if size < 0 || !f.writes() || f.isDevice() {
			return syscall.EINVAL
		}
		return p.truncate(f.node, f.name, size, step)
	})
	if err == nil && !f.isLog {
		Current().changed("replace", f.name, 0)
	}
	return err
}

// Sync does nothing: a process may die, but the file system never does.
func (f *File) Sync() error {
	return f.use("sync", "Sync", func(*Process, Step) error {
		if f.isDevice() {
			return syscall.EINVAL
		}
		return nil
	})
}

// Close closes the file.
func (f *File) Close() error {
	return f.use("close", "Close", func(p *Process, _ Step) error {
		f.closed = true
		f.noteClosed(p)
		return nil
	})
}

// Stat describes the file.
func (f *File) Stat() (info fs.FileInfo, err error) {
	err = f.use("stat", "Stat", func(*Process, Step) error {
		info = f.node.Info(path.Base(f.name))
		return nil
	})
	return info, err
}

// Chmod changes the permissions.
func (f *File) Chmod(mode fs.FileMode) error {
	err := f.use("chmod", "Chmod", func(*Process, Step) error { return f.node.Chmod(mode) })
	if p := calling(); err == nil && p != nil {
		p.system.OnChange(p)
	}
	return err
}
