// Package os stands in for the standard library's: see package standin. This package is not a
// stable API.
package os

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"strings"
	"syscall"

	"6.824/mr/mrtest/internal/memfs"
	"6.824/mr/mrtest/internal/system"
)

// The types of the standard package.
type (
	File         = system.File
	DirEntry     = fs.DirEntry
	FileInfo     = fs.FileInfo
	FileMode     = fs.FileMode
	LinkError    = os.LinkError
	PathError    = fs.PathError
	SyscallError = os.SyscallError
)

// The constants of the standard package.
const (
	O_APPEND = os.O_APPEND
	O_CREATE = os.O_CREATE
	O_EXCL   = os.O_EXCL
	O_RDONLY = os.O_RDONLY
	O_RDWR   = os.O_RDWR
	O_SYNC   = os.O_SYNC
	O_TRUNC  = os.O_TRUNC
	O_WRONLY = os.O_WRONLY

	SEEK_SET, SEEK_CUR, SEEK_END = 0, 1, 2

	ModeAppend    = fs.ModeAppend
	ModeDir       = fs.ModeDir
	ModeExclusive = fs.ModeExclusive
	ModePerm      = fs.ModePerm
	ModeTemporary = fs.ModeTemporary

	DevNull       = system.Null
	PathSeparator = '/'
)

// The errors of the standard package, and its functions that classify them.
var (
	ErrClosed     = fs.ErrClosed
	ErrExist      = fs.ErrExist
	ErrInvalid    = fs.ErrInvalid
	ErrNotExist   = fs.ErrNotExist
	ErrPermission = fs.ErrPermission

	IsExist      = os.IsExist
	IsNotExist   = isNotExist
	IsPermission = os.IsPermission
)

// isNotExist extends os.IsNotExist to the error numbers of memfs. Unlike errors.Is, it does not
// look into errors that the code has wrapped.
func isNotExist(err error) bool {
	switch err.(type) {
	case *PathError, *LinkError, *SyscallError:
		return errors.Unwrap(err) == memfs.ENOENT || os.IsNotExist(err)
	}
	return err == memfs.ENOENT || os.IsNotExist(err)
}

// What is written to Stdout and Stderr appears in the trace of a run. Each process has its own.
var Stdout, Stderr *File

func init() {
	system.Initialize(&Stdout, func() *File { return system.Console("/dev/stdout") })
	system.Initialize(&Stderr, func() *File { return system.Console("/dev/stderr") })
}

// Exit ends the calling process only.
func Exit(code int) { system.Current().ExitHere(code, "os.Exit(%d)", code) }

// Getpid returns a number that no other process of the run has had.
func Getpid() int { return system.Current().Pid }

// Getuid returns the same number in all processes.
func Getuid() int { return 1000 }

// Geteuid is [Getuid].
func Geteuid() int { return Getuid() }

// Getgid is [Getuid].
func Getgid() int { return Getuid() }

// Hostname returns the same name in all processes.
func Hostname() (string, error) { return "localhost", nil }

// Getwd returns the process's working directory.
func Getwd() (string, error) { return system.Current().Getwd() }

// TempDir returns /tmp, unless the process has set TMPDIR.
func TempDir() string { return cmp.Or(Getenv("TMPDIR"), "/tmp") }

// UserHomeDir returns a directory of the simulated file system.
func UserHomeDir() (string, error) {
	if home := Getenv("HOME"); home != "" {
		return home, nil
	}
	return "", errors.New("$HOME is not defined")
}

// environment has the variables that a process has set.
var environment map[string]string

// LookupEnv reads the real environment, which may turn debugging on. Only the variables that name
// directories are those of the simulation.
func LookupEnv(key string) (value string, ok bool) {
	own := system.Variable(&environment)
	system.Current().Locked(func() { value, ok = (*own)[key] })
	switch {
	case ok:
		return value, true
	case key == "HOME":
		return system.Home, true
	case key == "PWD":
		value, _ = Getwd() // a directory that is gone has no name
		return value, true
	case key == "TMPDIR":
		return "", false
	}
	return os.LookupEnv(key)
}

// Getenv is [LookupEnv] without its second result.
func Getenv(key string) string {
	value, _ := LookupEnv(key)
	return value
}

// Setenv sets a variable for the calling process.
func Setenv(key, value string) error {
	if key == "" || strings.ContainsAny(key, "=\x00") || strings.ContainsRune(value, 0) {
		return os.NewSyscallError("setenv", syscall.EINVAL)
	}
	own := system.Variable(&environment)
	system.Current().Locked(func() {
		if *own == nil {
			*own = map[string]string{}
		}
		(*own)[key] = value
	})
	return nil
}
