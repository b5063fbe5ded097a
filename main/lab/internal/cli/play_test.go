package cli

import (
	"context"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/workspace"
)

func TestReplayOfThePlayground(t *testing.T) {
	tier.Long(t, "it builds all labs with their mutants")
	file := filepath.Join(moduleDir,
		"main/lab/internal/play/playgrounds/solutions/raft/two-leaders.case")
	page := filepath.Join(t.TempDir(), "run.html")
	out, _ := onCode(t, command.Failure, "", "replay", file, "-o", page, "-lang", "zh")
	require.Contains(t, out, "  check   Election Safety\n")
	require.Contains(t, out, "this solves the challenge")
	html := readFile(t, page)
	require.Contains(t, html, "Election Safety")
	require.Contains(t, html, `data-lang="zh"`)

	link := "http://127.0.0.1:6824/play/index.html#lab=raft&case=" + play.EncodeLink(readFile(t,
		file))
	_, linked, _ := labIn(t, t.Context(), moduleDir, "replay", link)
	digest := regexp.MustCompile(`digest  \w{32}`).FindString(out)
	require.NotEmpty(t, digest)
	require.Contains(t, linked, digest)
}

// writeEverywhere returns a case file that offers a write to each server of the user's Raft.
func writeEverywhere(t *testing.T, until string) string {
	file := filepath.Join(t.TempDir(), "mine.case")
	text := `{"case":"play/raft/own","package":"./main/internal/play","test":"play","seed":1,` +
		`"check":"all","played":true,"until":"` + until + `"}` + "\n"
	for _, node := range []string{"0", "1", "2", "3", "4"} {
		text += `{"at":"3s","op":"put","node":"raft/` + node + `","arg":{"value":42}}` + "\n"
	}
	require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	return file
}

// TestReplayOfOwnRaft runs the program of lab play -code, natively.
func TestReplayOfOwnRaft(t *testing.T) {
	tier.Long(t, buildsCode)
	file := writeEverywhere(t, "5s")
	_, errOut := onCode(t, command.CannotRun, "", "replay", file)
	require.Contains(t, errOut, "-code DIR says where")
	out, _ := onCode(t, command.Success, repository(t, "2022", ""), "replay", file)
	require.Contains(t, out, `Put("x", 42) at index 1`)
	require.Contains(t, out, "not checked: Data races")
	require.NotRegexp(t, "guessed|  warning|slow network", out)
}

// TestReplayOfANewModule plays the skeleton of lab new, and then a Raft that is written into it.
func TestReplayOfANewModule(t *testing.T) {
	tier.Long(t, buildsCode)
	file, module := writeEverywhere(t, "5s"), filepath.Join(t.TempDir(), "my raft")
	onCode(t, command.Success, "", "new", "raft", module)
	out, _ := onCode(t, command.Success, module, "replay", file)
	require.Contains(t, out, "No leader for")
	texts, err := workspace.ReadRaftSources(module)
	require.NoError(t, err)
	require.Contains(t, texts, filepath.ToSlash(filepath.Join(module, "raft.go")))

	written := filepath.Join(repository(t, "2022", ""), "src", "raft")
	for _, name := range []string{"raft.go", "persister.go"} {
		text := []byte(readFile(t, written, name))
		require.NoError(t, os.WriteFile(filepath.Join(module, name), text, 0o644))
	}
	out, _ = onCode(t, command.Success, module, "replay", file)
	require.Contains(t, out, `Put("x", 42) at index 1`)
	require.NotRegexp(t, "guessed|  warning", out)
}

// TestOwnRaftIsJudgedAsByLabRun lets a server that has missed a write stand for election.
func TestOwnRaftIsJudgedAsByLabRun(t *testing.T) {
	tier.Long(t, buildsCode)
	file := filepath.Join(t.TempDir(), "mine.case")
	text := `{"case":"play/raft/own","package":"./main/internal/play","test":"play","seed":1,` +
		`"check":"all","played":true,"until":"9s"}` + "\n" +
		`{"at":"1ms","op":"isolate","node":"raft/4"}` + "\n"
	for _, node := range []string{"0", "1", "2", "3"} {
		text += `{"at":"2s","op":"put","node":"raft/` + node + `","arg":{"value":42}}` + "\n"
	}
	for _, node := range []string{"0", "1"} { // the other two need raft/4 for a majority
		text += `{"at":"3s","op":"crash","node":"raft/` + node + `"}` + "\n"
	}
	text += `{"at":"3s","op":"heal"}` + "\n"
	require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	out, _ := onCode(t, command.Failure, repository(t, "2022", "raft/raft.go",
		"import (", `import ("fmt"; "os"`,
		"type RequestVoteArgs", `func init() { fmt.Println(1) }; type RequestVoteArgs`,
		"newer := ",
		`fmt.Println("out"); os.Stderr.WriteString("err\n"); newer := true || `), "replay", file)
	for _, want := range []string{"Leader Completeness", "rf.role = leader", "» out", "» err"} {
		require.Contains(t, out, want)
	}

	out, _ = onCode(t, command.Success, repository(t, "2022", "raft/raft.go",
		"VoteGranted", "Ballot", "rf.role", "rf.mood", "\trole ", "\tmood "), "replay", file)
	require.Contains(t, out, "not checked: The rules for votes")
	require.Regexp(t, `leads term \d+.* \(guessed from messages: role\)`, out)
}

// TestOwnRaftInTrouble offers a write to Rafts that get nowhere, or would end the program.
func TestOwnRaftInTrouble(t *testing.T) {
	tier.Long(t, buildsCode)
	file := writeEverywhere(t, "7s")
	const call, start = `Call("Raft.RequestVote", &args, &reply)`, "return len(rf.log) - 1,"
	for _, c := range []struct {
		name    string
		status  int
		want    string
		changes []string
	}{
		{"tight timeouts", command.Success, `(?s)42\) at index 1.*here it takes 5 ms`, []string{
			"votes := 1", "votes, began := 1, time.Now()",
			call, call + " || time.Since(began) > 25*time.Millisecond"}},
		{"a misspelt method", command.Success, `(?s)No leader for 7 s.*no such method`,
			[]string{"Raft.RequestVote", "Raft.Vote"}},
		{"no commit", command.Success, "has not committed its entry for 4 s",
			[]string{"count > len(rf.peers)/2", "count > len(rf.peers)"}},
		{"a loop under the lock", command.Success, `(?s)is stuck.*The loop at raft.go:`,
			[]string{start, "for rf.commit == 0 {}; " + start}},
		{"a flood", command.Failure, "has made 2000 calls", []string{"beat%10 == 0:",
			"beat%10 == 0: for i := 0; i < 1000; i++ { rf.replicate() }"}},
		{"an exit", command.Failure, `panicked: os.Exit\(3\)`, []string{`"bytes"`,
			`"bytes"; "log"; "os"`, start, `go func() { os.Exit(3); log.Fatal() }(); ` + start}},
		{"a lost entry that was never saved", command.Failure, "now its log lacks", []string{
			"rf.persister.SaveRaftState(w.Bytes())", "",
			"rf.role = follower", "rf.role, rf.log = follower, rf.log[:rf.commit+1]"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := repository(t, "2022", "raft/raft.go", c.changes...)
			out, _ := onCode(t, c.status, dir, "replay", file)
			require.Regexp(t, c.want, out)
		})
	}
}

func TestPlainPlayOpensTheFrontPage(t *testing.T) {
	for want, own := range map[string]bool{"": false, site.PagePath + "#lab=raft": true} {
		_, page, err := resolveStartPage(nil, own)
		require.NoError(t, err)
		require.Equal(t, want, page)
	}
}

func TestPlayAnswersOnlyAsLoopback(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- serveLoopback(ctx, listener,
			site.Files{"index.html": []byte("front")})
	}()
	address := listener.Addr().String()
	client := &http.Client{Transport: &http.Transport{}} // without a proxy
	for host, want := range map[string]int{
		address: http.StatusOK, "LocalHost": http.StatusOK, "[::1]:80": http.StatusOK,
		"other.test:6824":      http.StatusForbidden,
		"localhost.other.test": http.StatusForbidden,
		"127.0.0.1.other.test": http.StatusForbidden,
		"192.0.2.1":            http.StatusForbidden,
	} {
		request, err := http.NewRequest(http.MethodGet, "http://"+address, nil)
		require.NoError(t, err)
		request.Host = host // only the header
		response, err := client.Do(request)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, want, response.StatusCode, host)
	}
	stop()
	require.NoError(t, <-ended)
}

func TestPlayEndsIfTheUsersRaftDoesNotBuild(t *testing.T) {
	tier.Long(t, "it compiles the simulator for WebAssembly")
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../build/course/testdata/interleavings")))
	broken := []byte("package raft\n\nvar _ = nowhere\n")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "src/raft/broken.go"), broken, 0o644))
	_, errOut := onCode(t, command.CannotRun, dir, "play", "-port", "0")
	require.Regexp(t, `broken\.go:3.*undefined: nowhere`, errOut)
}

func TestPlayErrors(t *testing.T) {
	used := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(used, "index.html"), nil, 0o644))
	for want, args := range map[string][]string{
		`did you mean`:         {"play", "rafft"},
		"takes only a Raft":    {"play", "store", "-code", "."},
		"play: -port":          {"play", "-port", "99999"},
		"needs a directory":    {"site"},
		"did not write":        {"site", "-o", used},
		"This link is damaged": {"replay", "http://localhost/play/#case=1abc"},
		"链接已损坏":                {"replay", "#case=1abc", "-lang", "zh"},
		"-hints does not go":   {"replay", "#case=1abc", "-hints", "1"},
		"link is too long":     {"replay", "#case=1" + strings.Repeat("A", play.MaxLinkLength)},
	} {
		_, errOut := onCode(t, command.CannotRun, "", args...)
		require.Contains(t, errOut, want)
	}
}
