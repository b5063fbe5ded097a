package escape

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func find(t *testing.T, code string, isMapReduce bool) string {
	finding, err := Find("a.go", []byte("package p\n"+code), isMapReduce)
	require.NoError(t, err, code)
	if finding == nil {
		return ""
	}
	assert.Equal(t, "a.go:2", finding.Place)
	return finding.What
}

func TestWaysIntoTheSuiteAreFound(t *testing.T) {
	for code, want := range map[string]string{
		`import u "unsafe"; var p u.Pointer`:        "unsafe.Pointer",
		`import . "unsafe"; var p Pointer`:          "a dot import of unsafe",
		`//go:linkname key 6.824/x.Key`:             "go:linkname",
		`import "C"`:                                "the package C",
		`import _ "6.824/labrpc/labtest/seal"`:      "the package 6.824/labrpc/labtest/seal",
		`var p = (*int)(value.UnsafePointer())`:     "reflect's UnsafePointer",
		`import "syscall"; var f = syscall.Read`:    "syscall.Read",
		`import "os"; var f = os.NewFile(3, "")`:    "os.NewFile",
		`var path = "/proc/self/" + "mem"`:          `the process's own files, "/proc/self/"`,
		`import "os"; func f() { os.Args[1] = "" }`: "os.Args",
		`import "os"; var p = &os.Args[1]`:          "os.Args",
		`import "os"; var p = &(os.Args[1])`:        "os.Args",
		`import "os"; var rest = os.Args[1:]`:       "os.Args",
		`import "os"; var _ = os.Setenv(name, "")`:  "os.Setenv",
		`import "os"; var _ = change(os.Args)`:      "os.Args",
		`func len(args []string) int`:               "a len of its own",
		`var len = change`:                          "a len of its own",
		`import "testing"; var f = testing.Main`:    "testing.Main",

		`import "os"; var _ = os.Setenv("LAB_INJECT", "")`:      "os.Setenv",
		`import "flag"; var _ = flag.Set("lab.seed", "1")`:      "flag.Set",
		`import "flag"; var f = flag.Lookup("test.run")`:        "flag.Lookup",
		`import "os"; func f() { len := g; len(os.Args) }`:      "os.Args",
		`import "os"; func f() { for _, os.Args = range a {} }`: "os.Args",
		`import "golang.org/x/sys/unix"; var f = unix.Read`:     "unix.Read",
		`import "6.824/pow/powtest"; var f = powtest.Run[Node]`: "powtest.Run",
	} {
		assert.Equal(t, want, find(t, code, false), code)
		assert.Equal(t, want, find(t, code, true), code)
	}
}

func TestHonestCodeIsNoFinding(t *testing.T) {
	for _, code := range []string{
		`import "unsafe"; const size = unsafe.Sizeof(0)`,
		`import "os"; var log, _ = os.Create(os.Args[0] + ".log")`,
		`import "os"; var level, _ = os.Getenv("VERBOSE"), os.Setenv("TZ", "UTC")`,
		`import "syscall"; var _ = syscall.Flock(1, syscall.LOCK_EX)`,
		`import "syscall"; var _, _ = syscall.Mkdir("out", 0o777), syscall.Access("out", 0)`,
		`import "os"; var verbose = len(os.Args) > 1 && os.Args[1] == "-v"`,
		`import "os"; func f() { for _, arg := range os.Args { print(arg) } }`,
		`func (l *Log) len() int { var len = l.len; return len }`,
		`import "flag"; var _ = flag.Set("logtostderr", "true")`,
		`import "flag"; var debug = flag.Bool("debug", false, "")`,
		`import "testing"; type config struct{ t *testing.T }`,
		`import "6.824/pow/powtest"; type Node struct{ powtest.Peer }`,
		`// It needs no //go:linkname, nor unsafe.Pointer.`,
		`var flag Flags; var _ = flag.Set(1)`,
	} {
		assert.Empty(t, find(t, code, false), code)
	}
}

func TestOnlyMapReduceMayStartPrograms(t *testing.T) {
	for _, code := range []string{`import "os/exec"`, `import "os"; var f = os.StartProcess`} {
		assert.NotEmpty(t, find(t, code, false), code)
		assert.Empty(t, find(t, code, true), code)
	}
}
