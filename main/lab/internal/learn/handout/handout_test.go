package handout

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/skeleton"
)

// solved matches the folders with each lab's solutions.
var solved = map[string]string{
	"raft":        `raft|raft/(consensus|internal).*|.*/tinyraft|.*/raft1`,
	"rsm":         `raft/rsm(/clerk|/internal.*)?|.*/kvraft1/rsm|.*/tinyrsm.*`,
	"kvraft":      `kvraft(/store)?|.*/kvraft1|.*/tinykv`,
	"shardctrler": `shardctrler|.*/tinyctrler`,
	"shardkv":     `shardkv|.*/shardkv1(/shardgrp|/shardctrler)?|.*/tinyshard`,
	"kvsrv":       `main/6.5840/kvsrv1?|.*/tinysrv`,
	"lock":        `.*/lock|.*/tinylock`,
	"mr":          `mr(/tasks|/shuffle|/internal/.*)?|.*/tinymr`,
	"pow":         `pow(/consensus|/headers|/internal/.*|/ledger|/mining)?|.*/tiny(pow|ledger)`,
}

// harmless matches the functions in those folders that a handout may have, as file:function. Read
// a function before you add it.
var harmless = regexp.MustCompile(`^(` + strings.Join([]string{
	`.*:(String|Error|Unwrap|MarshalText|UnmarshalText|init)`,
	`raft/(persister|storage).go:.*`,                              // the course hands these out
	`raft/internal/(invariant|limits|operator|property|rules)/.*`, // parts of the suite
	`raft/extra_simulator.go:NewCoursePersister`,
	`raft/consensus/extra_members.go:Check`,
	`kvraft/extra_lock.go:.*`, // a client of the store
	`raft/rsm/clerk/.*:(Sleep|ended)|raft/rsm/internal/deadline/.*:Of`,
	`shardctrler/.*:(GIDs|shardsOf)`,
	// A sequential MapReduce, and how it reads its input
	`mr/(app|extra_failure|extra_sequential).go:.*|mr/internal/(memlimit|records)/.*`,
	`mr/extra_reader.go:(recordFormat|decode)`,
	// The suite computes the first difficulty from Bitcoin's number formats.
	`pow/consensus/(compact|hash|header|params|rule|uint256|work).go:.*`,
	// Encodings and accessors of types that it names
	`pow/ledger/(tx.go:.*|mempool.go:Get|lookup.go:Height|extra_query.go:Confirmations)`,
	`pow/ledger/(extra_evict.go:(less|score|Before|SetIndex|Len|Less|Swap|Push|Pop))`,
	`pow/ledger/extra_sigcache.go:NewSigCache`,
}, "|") + `)$`)

var function = regexp.MustCompile(`(?m)^func (?:\(.*?\) )?(\w+)`)

func TestHandoutsHaveNoSolution(t *testing.T) {
	root, err := filepath.Abs("../../../../..")
	require.NoError(t, err)
	s, err := loadSourceTree(t.Context(), root)
	require.NoError(t, err)
	for _, name := range []string{"raft/TOUR.zh.md", "raft/rafttest/hints.zh.txt",
		"labrpc/labtest/hints.zh.txt"} {
		s.files[name] = []byte("译文")
	}
	for _, pkg := range s.commands {
		assert.False(t, isPrunable(pkg.ImportPath) && !isUnder(pkg.ImportPath, compatPackages...),
			"lab needs all of %s, but handouts would have only a part", pkg.ImportPath)
	}
	forbidden := regexp.MustCompile(`testdata|\.patch$|TOUR|docs/|agreement/|_test\.go$`)
	for _, lab := range skeleton.Labs() {
		files, err := s.buildLibrary(lab)
		require.NoError(t, err, lab)
		require.NotEmpty(t, files[packageDir(syllabus.Of(lab).Suite)+"/hints.txt"], lab)
		require.NotEmpty(t, files["labrpc/labtest/hints.zh.txt"], lab)
		require.NotEmpty(t, files["main/lab/internal/learn/skeleton/labs/mr/README.zh.md.txt"],
			lab)
		for _, name := range []string{"lab1/lab1.go", "standin/process/process.go"} {
			require.Equal(t, lab == "mr", files["mr/mrtest/"+name] != nil, "%s: %s", lab, name)
		}
		if lab == "raft" {
			require.NotEmpty(t, files["raft/rafttest/hints.zh.txt"])
		}
		require.NotContains(t, syllabus.Of(lab).Handout.Solved, strings.TrimSuffix(lab, "1"))
		var suite string
		for name, text := range files {
			if path.Dir(name) == packageDir(syllabus.Of(lab).Suite) {
				suite += string(text)
			}
		}
		require.Contains(t, findLibraryImports(suite), "6.824/labrpc/labtest",
			"lab won't find %s", lab)
		var folders, leaks []string
		for other, pattern := range solved {
			if !slices.Contains(syllabus.Of(lab).Handout.Solved, other) {
				folders = append(folders, pattern)
			}
		}
		withheld := regexp.MustCompile("^(" + strings.Join(folders, "|") + ")$")
		for name, text := range files {
			if forbidden.MatchString(name) && path.Base(name) != "handout_test.go" {
				leaks = append(leaks, name)
			}
			if !withheld.MatchString(path.Dir(name)) ||
				isUnder(name, home.BundledModulesDir, "main/lab") {
				continue
			}
			for _, m := range function.FindAllSubmatch(text, -1) {
				if f := name + ":" + string(m[1]); !harmless.MatchString(f) {
					leaks = append(leaks, f)
				}
			}
		}
		assert.Empty(t, leaks, "in the handout of %s", lab)
	}
}

func TestWriteRefusesAFolderInUse(t *testing.T) {
	root, err := filepath.Abs("../../../../..")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("work", 0o755))
	for _, dir := range []string{".", "", "none/.."} {
		require.ErrorContains(t, Write(t.Context(), root, "raft", dir, ""), ". is not empty", dir)
		require.ErrorContains(t, NewModule(t.Context(), root, "raft", dir, ""), ". is not empty",
			dir)
	}
}
