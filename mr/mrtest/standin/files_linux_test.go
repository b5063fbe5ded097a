package standin_test

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	realioutil "io/ioutil" //lint:ignore SA1019 the course's code uses it
	"maps"
	"math/rand/v2"
	realos "os"
	realfilepath "path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/mr/mrtest/standin/filepath"
	"6.824/mr/mrtest/standin/ioutil"
	"6.824/mr/mrtest/standin/os"
)

// An operation is a function of the real package and of its stand-in, or else a method of a File.
type operation struct {
	arguments string // see fileUser.draw
	functions [2]any
}

var operations = map[string]operation{
	"Create":    {"odd", [2]any{realos.Create, os.Create}},
	"Open":      {"name", [2]any{realos.Open, os.Open}},
	"OpenFile":  {"name flags mode", [2]any{realos.OpenFile, os.OpenFile}},
	"ReadFile":  {"name", [2]any{realioutil.ReadFile, ioutil.ReadFile}},
	"WriteFile": {"name data mode", [2]any{realioutil.WriteFile, ioutil.WriteFile}},
	"TempFile":  {"parent template", [2]any{realioutil.TempFile, ioutil.TempFile}},
	"TempDir":   {"parent template", [2]any{realioutil.TempDir, ioutil.TempDir}},
	"Mkdir":     {"odd mode", [2]any{realos.Mkdir, os.Mkdir}},
	"MkdirAll":  {"name mode", [2]any{realos.MkdirAll, os.MkdirAll}},
	"Remove":    {"odd", [2]any{realos.Remove, os.Remove}},
	"RemoveAll": {"name", [2]any{realos.RemoveAll, os.RemoveAll}},
	"Rename":    {"name name", [2]any{realos.Rename, os.Rename}},
	"Link":      {"name name", [2]any{realos.Link, os.Link}},
	"Truncate":  {"name offset", [2]any{realos.Truncate, os.Truncate}},
	"Chmod":     {"name mode", [2]any{realos.Chmod, os.Chmod}},
	"Stat":      {"odd", [2]any{realos.Stat, os.Stat}},
	"Lstat":     {"name", [2]any{realos.Lstat, os.Lstat}},
	"ReadDir":   {"name", [2]any{realos.ReadDir, os.ReadDir}},
	"Infos":     {"name", [2]any{realioutil.ReadDir, ioutil.ReadDir}},
	"List":      {"name", [2]any{lister(realos.Open), lister(os.Open)}},
	"Entries":   {"name", [2]any{describer(realos.Open), describer(os.Open)}},
	"LateInfo": {"name", [2]any{lateInfo(realos.ReadDir, realos.Remove),
		lateInfo(os.ReadDir, os.Remove)}},
	"Chdir": {"name", [2]any{visitor(realos.Chdir, realfilepath.Abs),
		visitor(os.Chdir, filepath.Abs)}},
	"Glob":    {"pattern", [2]any{realfilepath.Glob, filepath.Glob}},
	"Walk":    {"name skip", [2]any{walker(realfilepath.Walk), walker(filepath.Walk)}},
	"WalkDir": {"name skip", [2]any{walker(realfilepath.WalkDir), walker(filepath.WalkDir)}},
	"Join":    {"name name", [2]any{realfilepath.Join, filepath.Join}},
	"Rel":     {"name name", [2]any{realfilepath.Rel, filepath.Rel}},

	".Read": {arguments: "data"}, ".ReadAt": {arguments: "data offset"},
	".Write": {arguments: "data"}, ".WriteAt": {arguments: "data offset"},
	".WriteString": {arguments: "template"}, ".Seek": {arguments: "offset whence"},
	".Truncate": {arguments: "offset"}, ".Chmod": {arguments: "mode"},
	".Stat": {}, ".Sync": {}, ".Close": {},
}

// lister returns a function that reads a directory in pieces. Their order is the file system's.
func lister[F interface {
	Readdirnames(int) ([]string, error)
	Close() error
}](open func(string) (F, error)) any {
	return func(name string) (all []string, reads int, err error) {
		f, _ := open(name)
		for ; err == nil; reads++ {
			var names []string
			names, err = f.Readdirnames(2)
			all = append(all, names...)
		}
		_ = f.Close() // it may be nil
		slices.Sort(all)
		return all, reads, err
	}
}

// describer returns a function that describes the entries of an open directory.
func describer[F interface {
	Readdir(int) ([]fs.FileInfo, error)
	Close() error
}](open func(string) (F, error)) any {
	return func(name string) ([]fs.FileInfo, error) {
		f, _ := open(name)
		defer f.Close() // it may be nil
		infos, err := f.Readdir(0)
		slices.SortFunc(infos,
			func(a, b fs.FileInfo) int { return strings.Compare(a.Name(), b.Name()) })
		return infos, err
	}
}

// lateInfo returns a function that describes the entries of a directory after removing one.
func lateInfo(list func(string) ([]fs.DirEntry, error), remove func(string) error) any {
	return func(name string) (all []any) {
		entries, _ := list(name)
		for i, entry := range entries {
			if i == 0 {
				all = append(all, remove(name+"/"+entry.Name()))
			}
			info, err := entry.Info()
			all = append(all, info, err)
		}
		return all
	}
}

// visitor returns a function that changes the working directory for a moment.
func visitor(chdir func(string) error, abs func(string) (string, error)) any {
	return func(name string) (there string, err, back error) {
		home, _ := abs(".")
		err = chdir(name)
		there, _ = abs("x")
		return strings.TrimPrefix(there, home), err, chdir(home)
	}
}

// walker returns a function that walks a tree, and skips the entries called b as it is told.
func walker[E any, F ~func(string, E, error) error](walk func(string, F) error) any {
	return func(root string, skip *error) (visits []string, err error) {
		err = walk(root, func(name string, entry E, err error) error {
			if visits = append(visits, name, show(entry), show(err)); filepath.Base(name) == "b" {
				return *skip
			}
			return nil
		})
		return visits, err
	}
}

// A fileUser applies random operations to the real files, or to the simulated ones.
type fileUser struct {
	*rand.Rand
	side  int              // 0 for the real packages
	home  string           // the working directory
	files [3]reflect.Value // may be closed or nil
}

// draw returns an argument. No name leads out of the working directory.
func (u *fileUser) draw(kind string) any {
	r := u.Rand
	switch kind {
	case "odd": // not for RemoveAll, nor beside another name whose error may come first
		if r.IntN(4) == 0 {
			return pick(r, "a/..", "a\x00", strings.Repeat("n", 256),
				strings.Repeat("a/", 2048))
		}
		fallthrough
	case "name":
		if r.IntN(8) == 0 {
			return pick(r, "", ".", "./a", "a/", "b/", "a/.", "a/../b", "a//b", "a/b/")
		}
		return pick(r, "a", "a", "b", "b", "c", "c", "a/a", "a/b", "b/c", "a/b/c")
	case "parent":
		return pick(r, ".", "./", "a", "a/", "a/b")
	case "template":
		return pick(r, "t", "t*", "t*.x", "*t*", "a/t*")
	case "pattern":
		return pick(r, "*", "?", "a", "a/", "[ab]", "*/*", "./*", "a/*", "*/b", "*/*/?", "*/",
			"[", "a/[", `\a`, "a/../*", "a//*", "")
	case "flags":
		flags := pick(r, os.O_RDONLY, os.O_WRONLY, os.O_RDWR, os.O_RDWR, os.O_WRONLY|os.O_RDWR)
		for _, flag := range []int{os.O_CREATE, os.O_APPEND, os.O_EXCL, os.O_TRUNC, os.O_SYNC} {
			flags |= flag * r.IntN(2)
		}
		return flags
	case "mode":
		if r.IntN(3) == 0 {
			const decimal644 = 0o1204 // what students get who leave out the 0 of 0644
			return pick(r, fs.FileMode(r.IntN(0o1000)), fs.FileMode(r.IntN(8)<<6), 0o644,
				decimal644, fs.ModeAppend, fs.ModeDir, 0o777|fs.ModeSticky)
		}
		return pick[fs.FileMode](r, 0o700, 0o755, 0o777, 0o744|fs.ModeAppend)
	case "data":
		return []byte(strings.Repeat(pick(r, "x", "y", "z"), r.IntN(7)))
	case "offset":
		return r.Int64N(14) - 2
	case "whence":
		return pick(r, io.SeekStart, io.SeekCurrent, io.SeekEnd, 9)
	}
	skip := pick(r, nil, fs.SkipDir, fs.SkipAll, io.ErrShortWrite)
	return &skip
}

var operationNames = slices.Sorted(maps.Keys(operations))

// step applies an operation, and describes it with its results.
func (u *fileUser) step() string {
	name, slot := pick(u.Rand, operationNames...), u.IntN(len(u.files))
	op, file := operations[name], u.files[slot]
	var arguments []reflect.Value
	for kind := range strings.FieldsSeq(op.arguments) {
		arguments = append(arguments, reflect.ValueOf(u.draw(kind)))
	}
	f := reflect.ValueOf(op.functions[u.side])
	if method, ok := strings.CutPrefix(name, "."); ok {
		f = file.MethodByName(method)
	}
	if name == ".Seek" && isDirectory(file) {
		return "no seek: its effect on a directory depends on the file system"
	}
	results := f.Call(arguments)
	text := fmt.Sprintf("%d %s%s = %s", slot, name, show(arguments), show(results))
	if results[0].Type() == file.Type() && (!results[0].IsNil() || u.IntN(4) == 0) {
		file.MethodByName("Close").Call(nil)
		u.files[slot] = results[0]
	}
	if strings.HasSuffix(name, "Chmod") { // no name could undo the loss of the working directory
		chmod := operations["Chmod"].functions[u.side].(func(string, fs.FileMode) error)
		text += show(chmod(u.home,
			pick[fs.FileMode](u.Rand, 0o755, 0o755, 0o755, 0o755, 0o555, 0o311)))
	}
	if strings.HasPrefix(name, "Temp") && results[1].IsNil() {
		text += u.publish(results[0].Interface())
	}
	if name == "RemoveAll" && !results[0].IsNil() { // its errors name the calls that it is made of
		text = fmt.Sprintf("%s%s fails", name, show(arguments))
	}
	return temporaryName.ReplaceAllString(firstEntry.ReplaceAllString(text, "fstatat"), "t#")
}

var (
	temporaryName = regexp.MustCompile(`t\d+`)
	// firstEntry matches the name in an error that depends on the order of a directory.
	firstEntry = regexp.MustCompile(`fstatat [^:]*`)
)

func isDirectory(file reflect.Value) bool {
	info, err := file.Interface().(fs.File).Stat()
	return err == nil && info.IsDir()
}

// publish renames a temporary file or directory, or else removes it, so that no random name stays.
func (u *fileUser) publish(temporary any) string {
	name := show(temporary)
	err := operations["Rename"].functions[u.side].(func(string, string) error)(name,
		u.draw("name").(string))
	return show(err) + show(operations["Remove"].functions[u.side].(func(string) error)(name))
}

// show describes a value in the same words for both sides.
func show(value any) string {
	switch v := reflect.ValueOf(value); {
	case !v.IsValid() || v.Kind() == reflect.Pointer && v.IsNil():
		return "nil"
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		var all []string
		for i := range v.Len() {
			all = append(all, show(v.Index(i).Interface()))
		}
		return "(" + strings.Join(all, ", ") + ")"
	}
	switch v := value.(type) {
	case reflect.Value:
		return show(v.Interface())
	case *error:
		return show(*v)
	case error:
		is := []bool{os.IsNotExist(v), os.IsExist(v), os.IsPermission(v)}
		for _, kind := range []error{os.ErrClosed, os.ErrNotExist, os.ErrExist, os.ErrPermission,
			os.ErrInvalid, io.EOF} {
			is = append(is, errors.Is(v, kind))
		}
		return fmt.Sprintf("%T %q %t", v, v, is)
	case fs.FileInfo:
		if v.IsDir() { // its size depends on the file system
			return fmt.Sprint(v.Name(), " ", v.Mode())
		}
		return fmt.Sprint(v.Name(), " ", v.Mode(), " ", v.Size())
	case fs.DirEntry:
		return fs.FormatDirEntry(v)
	case interface{ Name() string }:
		return v.Name()
	case []byte:
		return fmt.Sprintf("%q", v)
	}
	return fmt.Sprint(value)
}

// useFiles returns the transcript of a sequence of operations in the working directory.
func useFiles(seed int64, side int, home string, noFile any) (transcript []string) {
	u := &fileUser{Rand: dice(seed), side: side, home: home}
	for i := range u.files {
		u.files[i] = reflect.ValueOf(noFile)
	}
	for range 300 {
		transcript = append(transcript, u.step())
	}
	for _, file := range u.files {
		file.MethodByName("Close").Call(nil)
	}
	return transcript
}

func TestFilesBehaveAsRealOnes(t *testing.T) {
	if !unprivileged(t) {
		return
	}
	defer syscall.Umask(syscall.Umask(0o022))
	base := enterTempDir(t)
	var all []string
	for seed := range seeds(t, 40) {
		dir := fmt.Sprint(base, "/", seed)
		require.NoError(t, errors.Join(realos.Mkdir(dir, 0o755), realos.Chdir(dir)))
		want := useFiles(seed, 0, dir, (*realos.File)(nil))
		var got []string
		simulate(t, seed, func(h host) {
			h.Directory(dir)
			h.run("user", func() {
				require.NoError(h, os.Chdir(dir))
				got = useFiles(seed, 1, dir, (*os.File)(nil))
			})
		})
		requireSame(t, seed, want, got)
		all = append(all, want...)
	}
	requireSeen(t, all, "file exists", "not a directory", "is a directory", "directory not empty",
		"file already closed", "bad file descriptor", "invalid argument", "name too long",
		"operation not permitted", "syntax error in pattern", "O_APPEND", `\x00x`, "t#.x", "EOF",
		"open a: permission denied", "mkdir a/b: permission denied", "chdir a: permission denied",
		"stat a/b: permission denied", "fstatat: permission denied",
		"= ((nil, nil, *fs.PathError \"lstat")
}

// outsiders returns a transcript of operations outside of the working directory. It changes only
// what it has made, which has the name own.
func outsiders(seed int64, side int, own string) (transcript []string) {
	r := dice(seed)
	call := func(name string, arguments ...any) []reflect.Value {
		var values []reflect.Value
		for _, a := range arguments {
			values = append(values, reflect.ValueOf(a))
		}
		results := reflect.ValueOf(operations[name].functions[side]).Call(values)
		transcript = append(transcript, fmt.Sprint(name, arguments, show(results)))
		return results
	}
	for range 10 {
		device := "/dev/" + pick(r, "null", "zero", "random", "urandom")
		call("Stat", pick(r, device, device+"/x", "/dev/../"+device, "/dev/shm", "/"+own))
		flags := pick(r, os.O_RDONLY, os.O_RDWR|os.O_CREATE|os.O_TRUNC, os.O_WRONLY|os.O_APPEND,
			os.O_CREATE|os.O_EXCL)
		f := call("OpenFile", device, flags, fs.FileMode(0o644))[0].Interface().(interface {
			io.ReadWriteCloser
			Sync() error
		})
		b := []byte("0123456789abcdef")
		n, err := f.Read(b)
		transcript = append(transcript, show([]any{n, err, slices.Max(b) == 0}))
		if device == os.DevNull { // what is written to the others would reach the kernel
			n, err = f.Write(b)
			transcript = append(transcript, show([]any{n, err, f.Sync()}))
		}
		transcript = append(transcript, show([]any{f.Close(), f.Close()}))

		dir := pick(r, "/tmp", "/var/tmp", "/dev/shm", "/dev/shm", "", "/etc", "/usr", "/var")
		name := dir + "/" + own
		if r.IntN(2) == 0 {
			err, _ = call("Mkdir", name, fs.FileMode(0o700))[0].Interface().(error)
		} else {
			err, _ = call("WriteFile", name, b[:0], fs.FileMode(0o600))[0].Interface().(error)
		}
		if err == nil && dir == "/dev/shm" { // the others may be on one file system
			call(pick(r, "Rename", "Link"), name, own)
		}
		if err == nil {
			call("Remove", name)
		}
	}
	return transcript
}

func TestFilesElsewhereBehaveAsRealOnes(t *testing.T) {
	if !unprivileged(t) {
		return
	}
	own := fmt.Sprint("standin-", realos.Getpid())
	enterTempDir(t)
	var all []string
	for seed := range seeds(t, 10) {
		want := outsiders(seed, 0, own)
		if strings.Contains(strings.Join(want, "\n"), "read-only file system") {
			t.Skip("a directory of this machine is mounted read-only")
		}
		var got []string
		simulate(t, seed, func(h host) { h.run("user", func() { got = outsiders(seed, 1, own) }) })
		requireSame(t, seed, want, got)
		all = append(all, want...)
	}
	requireSeen(t, all, "urandom Dcrw-rw-rw- 0", "shm dtrwxrwxrwx", "cross-device",
		"Remove[/var/tmp", "/etc/"+own+": permission denied", "bad file descriptor")
}
