package workspace

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/testbin"
)

// repositoryOf returns a repository with packages, which have tests of these names and no code.
func repositoryOf(t *testing.T, packages map[string]string) string {
	files := fstest.MapFS{}
	code := &fstest.MapFile{Data: []byte("package p\nvar SnapshotValid bool\n")}
	for name, tests := range packages {
		text := "package p\n"
		for test := range strings.FieldsSeq(tests) {
			text += "func Test" + test + "(t *T) {}\n"
		}
		files[name+"/test_test.go"] = &fstest.MapFile{Data: []byte(text)}
		files[name+"/code.go"] = code
	}
	dir := filepath.Join(t.TempDir(), "src")
	require.NoError(t, os.CopyFS(dir, files))
	return dir
}

func repositoriesByYear(t *testing.T) map[int]string {
	return map[int]string{
		2022: repositoryOf(t, map[string]string{"raft": "Election2A Agree2B", "kvraft": "Basic3A",
			"shardctrler": "Basic", "shardkv": "JoinLeave Challenge1Delete", "mr": ""}),
		2024: repositoryOf(t, map[string]string{"raft": "InitialElection3A Agree3B", "kvsrv": "",
			"kvraft": "Basic4A Snapshot4B", "shardctrler": "Basic",
			"shardkv": "StaticShards5A JoinLeave5B Challenge1Delete"}),
		2025: repositoryOf(t, map[string]string{"raft1": "Election3A", "tester1": "",
			"kvraft1": "Basic4B Snapshot4C", "kvraft1/rsm": "Basic4A Snapshot4C", "shardkv1": ""}),
	}
}

func TestPartsFollowTheYear(t *testing.T) {
	repos := repositoriesByYear(t)
	for _, c := range []struct {
		year              int
		folder, arg, want string
	}{
		{2022, ".", "2A", "of 2022 apply): raft, part 2A"},
		{2022, "kvraft", "2a", ": raft, part 2A"},
		{2022, "raft", "3A", ": kvraft, part 3A"},
		{2022, "raft", "./2B", ": raft, part 2B"},
		{2022, "..", "4A", ": shardctrler, part 4A"},
		{2022, ".", "raft/3A", ": raft, part 2A (3A in other years)"},
		{2022, ".", "shardmaster/4A", ": shardctrler, part 4A"},
		{2022, ".", "shardkv/challenge", ": shardkv, part challenge"},
		{2022, ".", "1", ": mr, part 1"},
		{2024, "kvraft", "3A", "(the course of 2024): raft, part 3A"},
		{2024, ".", "2A", ": raft, part 3A (2A in other years)"},
		{2024, ".", "4B", ": kvraft, part 4B"},
		{2024, ".", "5A", ": shardctrler, part 5A"},
		{2024, ".", "5b", ": shardkv, part 5B"},
		{2025, ".", "raft1/3C", ": raft, part 3C"},
		{2025, "raft1", "4A", ": rsm, part 4A"},
		{2025, ".", "4C", ": kvraft1 and rsm, part 4C"},
		{2025, ".", "kvraft/4C", ": kvraft1, part 4C"},
		{2025, ".", "5A", ": shardkv1, part 5A"},
		{2024, ".", "3E", `unknown part "3E"; known in the course of 2024: mr 1, ` +
			"raft 3A 3B 3C 3D, kvraft 4A 4B, shardctrler 5A, shardkv 5B"},
		{2022, ".", "kvraft/2A", "known in the course of 2022: kvraft 3A 3B beyond"},
	} {
		t.Chdir(filepath.Join(repos[c.year], c.folder))
		var out bytes.Buffer
		s := Subject{Arg: c.arg}
		if err := s.Find(); err != nil {
			out.WriteString(err.Error() + "\n")
		} else {
			s.announce(screen.Plain(&out))
		}
		require.Contains(t, out.String(), c.want+"\n", c)
	}
}

func TestPartsOfOwnTests(t *testing.T) {
	repos := repositoriesByYear(t)
	for _, c := range []struct {
		year      int
		arg, want string
	}{
		{2022, "2B", "raft/TestAgree2B"},
		{2022, "4B", "shardkv/TestJoinLeave"},
		{2024, "3A", "raft/TestInitialElection3A"},
		{2024, "4B", "kvraft/TestSnapshot4B"},
		{2024, "5A", "shardctrler/TestBasic shardkv/TestStaticShards5A"},
		{2024, "5B", "shardkv/TestJoinLeave5B"},
		{2025, "raft/2A", "raft1/TestElection3A"},
		{2025, "4C", "kvraft1/TestSnapshot4C kvraft1/rsm/TestSnapshot4C"},
	} {
		s := Subject{Arg: c.arg, CodePath: repos[c.year], UseRepoTests: true}
		require.NoError(t, s.Find(), c)
		packages, _, err := selectRepoPackages(s.Repo, s.suiteArgs())
		require.NoError(t, err, c)
		var all []*BuiltSuite
		for _, name := range packages {
			o := &BuiltSuite{Suite: suites.Suite{Name: name}}
			for _, test := range s.Repo.TestNames(name) {
				o.Scenarios = append(o.Scenarios, testbin.Scenario{Suite: name, Name: test})
			}
			all = append(all, o)
		}
		all, err = s.filterByPart(all)
		require.NoError(t, err, c)
		var got []string
		for _, o := range all {
			for _, sc := range o.Scenarios {
				got = append(got, o.Name+"/"+sc.Name)
			}
		}
		require.Equal(t, c.want, strings.Join(got, " "), c)
	}
}

func TestPartsHaveTheTestsOfTheirYear(t *testing.T) {
	for _, c := range []struct {
		year            int
		part, lab, test string
	}{
		{2022, "3A", "kvraft", "TestBasic3A"}, {2024, "3A", "raft", "TestReElection2A"},
		{2024, "4B", "kvraft", "TestSnapshotRPC3B"}, {2024, "5A", "shardctrler", "TestBasic"},
	} {
		p := partSelector{name: c.part, year: c.year}
		p.scheme, _ = grade.Parse(grade.DefaultYAML)
		require.NoError(t, p.resolve(""))
		require.True(t, p.containsTest(c.lab, c.test, false), c)
	}
}
