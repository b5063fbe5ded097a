package crash

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"maps"
	"slices"
	"testing"

	"6.824/labgob/wal/files"
)

func TestFilesSurviveCrashes(t *testing.T)  { filesWorkload.crashEverywhere(t) }
func TestFilesSurviveFailures(t *testing.T) { filesWorkload.failEverywhere(t) }

const path = "/not/there/yet"

// contents are files by name. plain is that of WriteFile.
type contents map[string][]byte

const plain = "plain.json"

// String describes the files that are not empty. A "!" at the end of "a" is shown as it is.
func (c contents) String() (s string) {
	for _, name := range slices.Sorted(maps.Keys(c)) {
		b := c[name]
		if name == "a" {
			b = bytes.TrimSuffix(b, []byte("!"))
		}
		if len(b) > 0 {
			s += fmt.Sprintf("%s:%d:%08x ", name, len(b), crc32.ChecksumIEEE(b))
		}
	}
	if bytes.HasSuffix(c["a"], []byte("!")) {
		s += "!"
	}
	return s
}

var filesWorkload = workload{run: writeFiles, read: readFiles, resume: func(d *disk) error {
	dir, err := files.OpenFS(d, path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Append("a", []byte("!")), dir.Sync(), dir.Close())
}}

func writeFiles(d *disk, p *promises) error {
	dir, err := files.OpenFS(d, path)
	if err != nil {
		return err
	}
	defer dir.Close()
	model, seed := contents{}, 0
	data := func(n int) []byte { seed++; return append(filler(seed, n), 0) }

	// It goes on after an error, as a careless caller would: nothing more may be acknowledged.
	durable := func(do func() error) {
		failed := err
		err = cmp.Or(err, p.write(model.String(), do))
		if failed != nil && len(p.now()) == 1 {
			p.set([]string{"nothing, since a write has succeeded after one had failed"})
		}
	}
	add := func(name string, sizes ...int) {
		for _, n := range sizes {
			b := data(n)
			model[name] = slices.Concat(model[name], b)
			err = cmp.Or(err, dir.Append(name, b))
		}
	}
	replace := func(c contents) {
		maps.Copy(model, c)
		durable(func() error { return dir.Replace(c) })
	}

	for _, sizes := range [][]int{{10}, {100, 200}, {9000}, {3, 3, 3}, {5000, 5000}, {70_000}} {
		add("a", sizes...)
		durable(dir.Sync)
	}
	// The header carries these until they don't fit: at a batch's first append, or at a later one.
	for _, sizes := range [][]int{{600}, {200}, {200}, {200}, {50}, {50, 5000, 50}, {50}} {
		add("a", sizes...)
		durable(dir.Sync)
	}
	add("a", 6000) // and never synced
	replace(contents{"a": data(5000)})
	add("a", 13_000)
	durable(dir.Sync)
	replace(contents{"a": data(10), "b": data(9000), "c": data(10)})
	replace(contents{"b": data(20), "c": data(5000)})
	replace(contents{"c": data(30)})
	add("b", 4000, 4000)
	durable(dir.Sync)
	for _, n := range []int{100, 5000} {
		model[plain] = data(n)
		durable(func() error { return dir.WriteFile(plain, model[plain]) })
	}
	delete(model, "b")
	durable(func() error { return dir.Remove("b") })
	return err
}

func readFiles(d *disk) (string, error) {
	dir, err := files.OpenFS(d, path)
	if err != nil {
		return "", err
	}
	defer dir.Close()
	found := contents{}
	for _, name := range dir.Names() {
		found[name], _ = dir.Read(name)
	}
	if found[plain], err = dir.ReadFile(plain); errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return found.String(), cmp.Or(err, dir.ReadErr())
}
