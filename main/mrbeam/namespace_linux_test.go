package main

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"

	"6.824/labrpc/tcp/sameuser/usertest"
)

// rerunIsolated runs the tests in a new network namespace and exits with their status. It returns
// only if the system allows no such namespace.
func rerunIsolated() error {
	runtime.LockOSThread() // The child dies with the thread that has started it.
	said, err := isolated(asProbe).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w %s", err, said)
	}
	tests := isolated(asIsolatedTests)
	tests.Stdout = os.Stdout
	tests.Stderr = os.Stderr
	must(tests.Run())
	os.Exit(0)
	return nil
}

func isolated(r role) *exec.Cmd {
	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Env = append(os.Environ(), r.env())
	users := 1
	if os.Getuid() == 0 {
		users = usertest.Stranger + 1
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: users}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
		Pdeathsig:   syscall.SIGKILL,
	}
	return cmd
}

// giveOwnNetwork makes a command start in a new network namespace.
func giveOwnNetwork(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
}

// enableLoopback brings up the only interface of a new network namespace.
func enableLoopback() error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)
	if err != nil {
		return err
	}
	defer unix.Close(socket)
	request, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_UP)
	return unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, request)
}

// hide covers a directory with an empty one for the program that this goroutine executes next. The
// mount can't propagate out of the tests' user namespace.
func hide(dir string) error {
	runtime.LockOSThread()
	err := unix.Unshare(unix.CLONE_NEWNS)
	if err != nil {
		return err
	}
	return unix.Mount("tmpfs", dir, "tmpfs", 0, "")
}
