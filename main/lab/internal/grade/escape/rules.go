package escape

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// isForbidden reports whether every use of a package is a finding.
func isForbidden(importPath string) bool {
	return slices.Contains([]string{
		"C", "plugin", // run machine code
		"6.824/labrpc/labtest", "6.824/labrpc/labtest/seal", // write results
		"6.824/labrpc/labtest/stall", // decides where goroutines stall
	}, importPath)
}

// A rule says which names of a package a submission may use.
type rule struct {
	names    *regexp.Regexp
	areLegal bool // whether these names are the only legal ones, or the only illegal ones
}

func only(names string) *rule   { return &rule{regexp.MustCompile(`^(` + names + `)$`), true} }
func allBut(names string) *rule { return &rule{regexp.MustCompile(`^(` + names + `)$`), false} }

func (r *rule) allows(name string) bool { return r.names.MatchString(name) == r.areLegal }

const unixPackage = "golang.org/x/sys/unix"

// systemCallRule allows constants, plain types, and calls that neither open a file, nor read from
// one, nor map memory. Loggers use the ioctls to find out whether they write to a terminal.
var systemCallRule = only(`[A-Z][A-Z0-9_]+|Errno|Signal|SysProcAttr|WaitStatus|RawConn|` +
	`(Stat|Flock)_t|Rusage|Rlimit|Time(val|spec)|Exit|Kill|` +
	`Get(env|[pt]id|ppid|e?[ug]id|wd|pagesize|rusage|rlimit|timeofday)|` +
	`Access|[FL]?[sS]tat|Chmod|Mkdir|Mkfifo|Rmdir|Rename|Unlink|Umask|` +
	`Flock|FcntlFlock|Sync|Fsync|Fdatasync|SetsockoptInt|IoctlGet(Termios|Winsize)`)

var packageRules = map[string]*rule{
	// These can read and write the suite's memory, or take its key first.
	"unsafe":        only(`Sizeof|Alignof|Offsetof`),
	"reflect":       allBut(`NewAt|SliceAt`),
	"runtime/debug": allBut(`WriteHeapDump`),
	"syscall":       systemCallRule,
	unixPackage:     systemCallRule,

	// These can change which tests run, and under which faults.
	"os":      allBut(`Args|Setenv|Unsetenv|Clearenv|NewFile|StartProcess`),
	"flag":    allBut(`CommandLine|Set|Lookup|Visit|VisitAll`),
	"testing": allBut(`Main|MainStart|RunTests|RunExamples|RunBenchmarks|Benchmark`),
}

// suiteRule keeps a submission from running a suite on other code, and from changing its checks.
var suiteRule = allBut(`Suite|Run\w*|Test\w*|Check[A-Z]\w*|Model`)

// ruleFor returns the rule for a package, or nil if all its names are legal.
func ruleFor(importPath string) *rule {
	module, _, _ := strings.Cut(importPath, "/")
	if (module == "6.824" || module == "6.5840") && strings.HasSuffix(importPath, "test") {
		return suiteRule
	}
	return packageRules[importPath]
}

// originalPath returns the import path that the build has replaced by a stand-in for MapReduce.
func originalPath(importPath string) string {
	if path.Dir(importPath) == "6.824/mr/mrtest/standin" {
		return path.Base(importPath)
	}
	return importPath
}

var (
	// ownFile matches the paths through which a process reaches its own memory and descriptors,
	// and the flag that names the file of results.
	ownFile = regexp.MustCompile(`^/proc/?$|^/proc/(self|thread-self|%)|^/dev/fd\b|lab\.results`)
	// namedSetter matches the functions that can change the setting that they are given by name.
	namedSetter = regexp.MustCompile(`^(os\.(Setenv|Unsetenv)|flag\.(Set|Lookup))$`)
	// suiteSetting matches the flags and variables of the environment that the suites or Go read.
	suiteSetting = regexp.MustCompile(`(?i)^(LAB|MRTEST|MR_|GO|test\.)`)
)

// commonModule matches well-known libraries that use what a submission may not, but don't offer it
// to their callers.
var commonModule = regexp.MustCompile(`^(` + strings.Join([]string{
	`github\.com/(davecgh/go-spew|kr/pretty|k0kubun/pp|sanity-io/litter)`,
	`github\.com/(sirupsen/logrus|rs/zerolog|golang/glog|charmbracelet/log|lmittmann/tint)`,
	`github\.com/(fatih/color|gookit/color|mattn/go-isatty|mattn/go-colorable)`,
	`github\.com/(google/uuid|gofrs/uuid|rs/xid|petermattis/goid|cespare/xxhash)`,
	`github\.com/sasha-s/go-deadlock`,
	`github\.com/(stretchr/testify|samber/lo|emirpasic/gods|google/btree|tidwall/btree)`,
	`go\.uber\.org/(zap|atomic|multierr)`,
	`golang\.org/x/(crypto|exp|sync|term|text|time)`,
	`gopkg\.in/natefinch/lumberjack\.v2`,
	`k8s\.io/klog`,
}, "|") + `)(/v\d+)?$`)

// IsCommon reports whether a package's published code, and what that imports, needs no search.
func IsCommon(modulePath, importPath string) bool {
	return commonModule.MatchString(modulePath) || importPath == unixPackage // which has a rule
}
