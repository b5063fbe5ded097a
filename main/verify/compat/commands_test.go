package compat

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A step is a command line of a script, and what the script relies on.
type step struct {
	line  string
	exit  int
	json  []string // patterns of the files of JSON that it writes; "-" is its standard output
	since string   // the first release that behaves so; "" for all
}

// script runs from top to bottom. The flags of each line that ends in -h are compared.
var script = []step{
	{line: "suite.test -h"},
	{line: "suite.test -lab.list", json: []string{"-"}},
	{line: "suite.test -test.run /TestPasses -lab.trace passed -lab.results passed.jsonl",
		json: []string{"passed.jsonl", "passed/*seed1.jsonl"}},
	{line: "suite.test -test.run /TestFails -lab.trace failed -lab.results f.jsonl -lab.shrink",
		exit: 1, json: []string{"f.jsonl", "failed/*seed1.jsonl"}},

	{line: "lab"},
	{line: "lab nonsense", exit: 2},
	{line: "lab list -h", since: second},
	{line: "lab list ./suite"},
	{line: "lab list nonsense", exit: 2},
	{line: "lab run -h"},
	{line: "lab run -nonsense", exit: 2},
	{line: "lab run ./suite/TestPasses -shard 1/2 -result 1.jsonl", json: []string{"1.jsonl"}},
	{line: "lab run ./suite/TestPasses -shard 2/2 -result 2.jsonl"},
	{line: "lab run ./suite/TestFails -shrink -save -result failed.jsonl", exit: 1,
		json: []string{"failed.jsonl", "suite/testdata/regressions/*"}},
	{line: "lab merge 1.jsonl 2.jsonl"},
	{line: "lab merge failed.jsonl", exit: 1},
	{line: "lab merge 1.jsonl", exit: 2},
	{line: "lab replay -h"},
	{line: "lab replay suite/testdata/regressions/*", exit: 1},
	{line: "lab replay missing", exit: 2},
	{line: "lab view -h"},
	{line: "lab view failed/*seed1.jsonl -o page.html"},
	{line: "lab view failed/*seed1.jsonl -format text"},
	{line: "lab view failed/*seed1.jsonl -format shiviz"},
	{line: "lab view failed/*seed1.jsonl -format story", since: second},
	{line: "lab view failed/*seed1.jsonl -format chrome -o c.json", json: []string{"c.json"}},
	{line: "lab view missing", exit: 2},
	{line: "lab diff -h"},
	{line: "lab diff passed/*seed1.jsonl passed/*seed1.jsonl"},
	{line: "lab diff passed/*seed1.jsonl passed/*seed2.jsonl", exit: 1},
	{line: "lab diff missing missing", exit: 2},
	{line: "lab mutants -h"},
	{line: "lab mutants ./suite", exit: 2},
	{line: "lab tour -h", since: second},
	{line: "lab tour nonsense", exit: 2, since: second},
	{line: "lab new raft student", since: second},
	{line: "lab new nonsense student", exit: 2, since: second},
	{line: "lab grade -h", since: second},
	{line: "lab grade raft student -part 2A -seeds 1 -budget 0 -json", exit: 1,
		json: []string{"-"}, since: second},
	{line: "lab grade missing", exit: 2, since: second},
	{line: "lab gradescope -h", since: third},
	{line: "lab handout nonsense", exit: 2, since: third},
	{line: "lab play -h", since: third},
	{line: "lab site -h", since: third},
	{line: "lab completion bash", since: third},
	{line: "lab version", since: third},

	{line: "mr -h"},
	{line: "mr -workers 1 -nreduce 2 -o out wc words.txt"},
	{line: "mr -streaming map wc"},
	{line: "mr nonsense words.txt", exit: 2},
	{line: "mr wc missing", exit: 2},
	{line: "mrsequential wc words.txt"},
	{line: "mrsequential wc missing", exit: 1},
	{line: "mrsequential", exit: 2, since: second},
	{line: "mrworker -h"},
	{line: "mrworker nonsense", exit: 2, since: second},
	{line: "mrcoordinator -h"},
	{line: "mrcoordinator missing", exit: 2, since: second},

	{line: "pow nonsense", exit: 2},
	{line: "pow simulate -h"},
	{line: "pow simulate -nodes 3 -blocks 5 -attack selfish -shares 0.4 -q -o tree.html"},
	{line: "pow simulate -nodes 0", exit: 2},
	{line: "pow verify-headers -h"},
	{line: "pow verify-headers -net main genesis.bin"},
	{line: "pow verify-headers genesis-twice.bin", exit: 1},
	{line: "pow verify-headers missing", exit: 1},
	{line: "pow up -h", since: third},
	{line: "pow node -h", since: third},
	{line: "pow cli -h", since: third},
	{line: "pow certs -o pow-certs node1", since: third},
	{line: "pow torture -h", since: third},

	{line: "kv nonsense", exit: 2, since: third},
	{line: "kv up -h", since: third},
	{line: "kv serve -h", since: third},
	{line: "kv serve -nonsense", exit: 2, since: third},
	{line: "kv certs -o kv-certs s0=127.0.0.1 -client me", since: third},
	{line: "kv get -h", since: third},
	{line: "kv get", exit: 2, since: third},
	{line: "kv put -h", since: third},
	{line: "kv append -h", since: third},
	{line: "kv delete -h", since: third},
	{line: "kv scan -h", since: third},
	{line: "kv status -h", since: third},
	{line: "kv members -h", since: third},
	{line: "kv groups -h", since: third},

	{line: "agreement -h", since: second},
	{line: "agreement -protocols om -n 4 -columns crashes -csv table.csv", since: second},
	{line: "agreement -protocols nonsense", exit: 2, since: second},
}

// TestCommands runs the script with the commands of the working tree and of each release.
func TestCommands(t *testing.T) {
	current := install(t, workTree)
	installed := map[string]installation{}
	for _, release := range releases {
		installed[release] = install(t, checkout(t, release))
	}
	for _, s := range script {
		now := current.run(t, s.line)
		assert.Equal(t, s.exit, now.exit, "%s\n%s%s", s.line, now.stdout, now.stderr)
		for _, release := range releases[slices.Index(releases, cmp.Or(s.since, first)):] {
			old := installed[release]
			then, context := old.run(t, s.line), release+": "+s.line
			if strings.HasSuffix(s.line, " -h") {
				// Where the defaults of the releases differ, the latest stands.
				assertKept(t, flagsIn(then.stdout+then.stderr, release == latest),
					flagsIn(now.stdout+now.stderr, true), context)
				continue
			}
			assert.Equal(t, s.exit, then.exit, "%s\n%s%s", context, then.stdout, then.stderr)
			for _, file := range s.json {
				assertKept(t, jsonFields(old.output(t, then, file)),
					jsonFields(current.output(t, now, file)), context+": "+file)
			}
		}
	}
}

// output returns what a command wrote to a file, or to its standard output for "-".
func (in installation) output(t *testing.T, o outcome, pattern string) string {
	t.Helper()
	if pattern == "-" {
		return o.stdout
	}
	content, err := os.ReadFile(in.file(t, pattern))
	require.NoError(t, err)
	return string(content)
}

// renamedTypes has the present names of the latest release's internal types with JSON tags. Empty
// it when you add a release.
var renamedTypes = map[string]string{}

// The script cannot make every optional field appear, so this compares the declarations.
func TestDeclaredJSONFields(t *testing.T) {
	before := jsonTags(t, os.DirFS(checkout(t, latest)))
	for i, fact := range before {
		parts := strings.Split(fact, ".") // package, type, tag
		if name, ok := renamedTypes[parts[0]+"."+parts[1]]; ok {
			parts[1] = name
		}
		before[i] = strings.Join(parts, ".")
	}
	assertKept(t, before, jsonTags(t, os.DirFS(workTree)), "JSON tags")
}

// Building Beam takes minutes, so the flags of mrbeam are read from its source.
func TestFlagsOfBeam(t *testing.T) {
	flags := func(root string) []string {
		source, err := os.ReadFile(filepath.Join(root, "main/mrbeam/main.go"))
		require.NoError(t, err)
		return flagDeclaration.FindAllString(string(source), -1)
	}
	for _, release := range releases {
		assertKept(t, flags(checkout(t, release)), flags(workTree), release)
	}
}
