package outfile

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// Replace writes a file. A regular file keeps its permissions, and its old content until the new
// one is complete.
func Replace(name string, write func(io.Writer) error) error {
	mode := os.FileMode(0o666)
	if info, err := os.Stat(name); err == nil {
		if mode = info.Mode(); !mode.IsRegular() {
			return create(name, mode, write)
		}
		if name, err = filepath.EvalSymlinks(name); err != nil {
			return err
		}
	}
	temp := fmt.Sprintf("%s.%d.tmp", name, os.Getpid())
	defer os.Remove(temp)
	if err := create(temp, mode, write); err != nil {
		return err
	}
	return os.Rename(temp, name)
}

func create(name string, mode os.FileMode, write func(io.Writer) error) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, mode.Perm())
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	if err = write(w); err == nil {
		err = w.Flush()
	}
	if err == nil && mode.IsRegular() {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}
