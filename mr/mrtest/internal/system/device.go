package system

import (
	"io"
	"io/fs"
	"os"
	"syscall"

	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/memfs"
)

// Null is the name of the null device, like os.DevNull.
const Null = "/dev/null"

// deviceMode is the mode of a character device that all users may read and write.
const deviceMode = fs.ModeDevice | fs.ModeCharDevice | 0o666

// Console returns a device such as standard output. Lines written to it appear in the run's trace.
func Console(name string) *File {
	return &File{file: &file{
		system:  Current().system,
		name:    name,
		flag:    os.O_RDWR,
		isLog:   true,
		node:    &memfs.Node{Mode: deviceMode},
		console: sim.Printing(discardWriter{}),
	}}
}

// A discardWriter drops all data. Console cannot use io.Discard, because the simulator leaves
// output to io.Discard out of the trace.
type discardWriter struct{}

func (discardWriter) Write(b []byte) (int, error) { return len(b), nil }

// readDevice fills b from a device. Random bytes come from the process's own random stream, so
// they are reproducible. system.mu must be held.
func (p *Process) readDevice(node *memfs.Node, b []byte) (int, error) {
	dev := p.system.root.Child("dev")
	switch node {
	case dev.Child("zero"):
		clear(b)
	case dev.Child("random"), dev.Child("urandom"):
		for i := range b {
			b[i] = byte(p.rand.Uint32())
		}
	default:
		return 0, io.EOF
	}
	return len(b), nil
}

// writeDevice writes to a device, which takes no time. All devices but consoles drop the data.
func (f *File) writeDevice(b []byte) (int, error) {
	err := f.runLocked("write", func() error {
		if !f.isWritable() {
			return syscall.EBADF
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	if f.console != nil {
		return f.console.Write(b)
	}
	return len(b), nil
}
