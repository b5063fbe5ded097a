package gotool

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"6.824/main/internal/goenv"
)

// An overlay is the content of a file for go build -overlay.
type overlay struct{ Replace map[string]string }

// readOverlay returns the overlay of GOFLAGS with that of a file on top; "" adds nothing.
func (t Tool) readOverlay(file string) (overlay, error) {
	dir, err := filepath.Abs(t.dir)
	users, usersErr := goenv.Read().Overlay()
	ours, oursErr := goenv.ReadOverlay(file, dir)
	maps.Copy(users, ours)
	return overlay{users}, cmp.Or(err, usersErr, oursErr)
}

// withUsersOverlay returns the arguments of a go command, with the overlay of GOFLAGS added to
// their own, and a function that removes the file of both.
func (t Tool) withUsersOverlay(args []string) (with []string, remove func(), err error) {
	if goenv.Read().Flag("overlay") == "" ||
		!slices.Contains([]string{"list", "build", "test", "run", "install"}, args[0]) {
		return args, func() {}, nil
	}
	with = slices.Clone(args)
	i := slices.Index(args, "-overlay")
	if i < 0 {
		with = slices.Insert(with, 1, "-overlay", "")
		i = 1
	}
	both, err := t.readOverlay(with[i+1])
	if err != nil {
		return nil, nil, err
	}
	dir, err := os.MkdirTemp("", "lab-overlay-")
	if err != nil {
		return nil, nil, err
	}
	if with[i+1], err = both.write(dir, nil); err != nil {
		os.RemoveAll(dir)
		return nil, nil, err
	}
	return with, func() { os.RemoveAll(dir) }, nil
}

// actual returns the file that the go command reads for a path.
func (o overlay) actual(path string) string { return cmp.Or(o.Replace[path], path) }

// write writes the overlay with further texts, by path, into dir, and returns its file. The build
// cache goes by the texts, not by where they are kept.
func (o overlay) write(dir string, texts map[string]string) (string, error) {
	o.Replace = maps.Clone(o.Replace)
	n := 0
	for path, text := range texts {
		n++
		o.Replace[path] = filepath.Join(dir, fmt.Sprintf("%d-%s", n, filepath.Base(path)))
		if err := os.WriteFile(o.Replace[path], []byte(text), 0o644); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(o)
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "overlay.json")
	return file, os.WriteFile(file, text, 0o644)
}
