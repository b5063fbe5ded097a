package play_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/play/playgrounds"
)

const (
	header = `{"case":"play/raft/free","package":"./main/internal/play","test":"play","seed":1,` +
		`"check":"all","played":true,"until":"2s"}` + "\n"
	crash = `{"at":"1s","op":"crash","node":"raft/1"}` + "\n"
)

func TestBadCases(t *testing.T) {
	s, _, _ := raft(t)
	before := s.Export()
	edit := func(old, fresh string) string { return strings.Replace(header+crash, old, fresh, 1) }
	link := play.EncodeLink(header + crash)
	for _, c := range []struct {
		play.Command
		want string
	}{
		{play.Command{}, "no line"},
		{play.Command{Case: "\x1b[31m<b>"}, "damaged: line 1: not JSON"},
		{play.Command{Case: edit(`"seed"`, `"version":99,"seed"`)}, "99"},
		{play.Command{Case: edit("play/raft", "raft")}, "not from a playground"},
		{play.Command{Case: edit(`"seed"`, `"nodes":1000000,"seed"`)}, "not from a playground"},
		{play.Command{Case: edit("free", "gone")}, "no playground “raft/gone”"},
		{play.Command{Case: edit("2s", "2000000h")}, "ends after 10m"},
		{play.Command{Case: edit("1s", "3s")}, "to before 2s"},
		{play.Command{Case: edit(`"crash"`, `"put","arg":{"value":1e99}`)}, "from 1 to 999999"},
		{play.Command{Case: edit(`"crash"`, `"put","arg":[]`)}, "missing or wrong"},
		{play.Command{Case: edit("crash", `\u001b`+strings.Repeat("x", 9999))}, "no control"},
		{play.Command{Case: header + strings.Repeat(crash, 1001)}, "at most 1000 actions"},
		{play.Command{Case: header + strings.Repeat("\n", play.MaxCaseBytes)}, "at most 256 KB"},
		{play.Command{Link: link[:len(link)-3]}, "link is damaged"},
		{play.Command{Link: link[:40] + "AAAA" + link[44:]}, "link is damaged"},
		{play.Command{Link: "http://localhost/#lab=raft"}, "link is damaged"},
		{play.Command{Link: "2" + link[1:]}, "later release"},
		{play.Command{Link: link + strings.Repeat("A", play.MaxLinkLength)}, "link is too long"},
		{play.Command{Link: play.EncodeLink(strings.Repeat("\n", 8<<20))}, "at most 256 KB"},
	} {
		c.Cmd = "open"
		wrong := s.Do(c.Command).Error
		require.NotNil(t, wrong, c.want)
		require.ErrorContains(t, wrong, c.want)
		require.Less(t, len(wrong.Error()), 400)
		require.NotContains(t, wrong.Error(), "\x1b")
	}
	require.Equal(t, before, s.Export(), "the run is still there")
}

// Release 184a5fc5 made this link of header and crash.
func TestLinkOfReleaseOpens(t *testing.T) {
	const link = "1eNosjkFuwyAURPc5xqxRKY6jtNxmAh8bmWIL8MKyfPeKNuuZ9_ROOFaBxZZ46MLQdCgiUNjoFk59" +
		"-tA_jFnH3KRkJt2vUGhS2xuEQhXxsEbBzeIWWDClbkk8-tDKLgp7bjHBYqhQ8HH6N1Cej68w3PkdXvJ48ZPGP" +
		"-8DRzeK82bEdTvB_jSdWzdYuMI6QyGvvif-hRtct98AAAD__yikQDs"
	s, _, _ := raft(t)
	s.Must(play.Command{Cmd: "open", Link: link})
	require.Contains(t, s.Export().Case, `"until":"2s"`)
	require.Contains(t, s.Export().Case, crash)
}

func TestCasesAsPeopleSaveThem(t *testing.T) {
	s, _, _ := raft(t)
	s.Must(play.Command{Cmd: "open", Case: header + crash})
	want := s.Export()
	for _, c := range []play.Command{
		{Case: "\ufeff# mine\r\n" + strings.ReplaceAll(header+crash, "\n", "\r\n\r\n")},
		{Link: "https://example.org/a/play/index.html#lab=raft&case=" + want.Link + "&x=1"},
	} {
		c.Cmd = "open"
		s.Must(c)
		require.Equal(t, want, s.Export())
	}
	s.Must(play.Command{Cmd: "open", Case: strings.Replace(want.Case, "raft/1", "raft/2", 1)})
	require.Equal(t, "play.notice.digest", s.Notice.Key)
	_, earlier, _ := strings.Cut(want.Case, "of the library\n")
	s.Must(play.Command{Cmd: "open", Case: strings.Replace(earlier, "raft/1", "raft/2", 1)})
	require.Equal(t, "play.notice.release", s.Notice.Key)

	stopped := s.Do(play.Command{Cmd: "open",
		Case: header + strings.Replace(crash, "raft/1", "raft/7", 1)})
	require.ErrorContains(t, stopped.Error, "There is no node “raft/7”")
}

func TestAnotherMutantNeedsAnotherProcess(t *testing.T) {
	e := &play.Engine{T: t, Labs: catalog.Labs, Playgrounds: playgrounds.All}
	open := `{"cmd":"open","lab":"raft","setup":%q}`
	require.JSONEq(t, `{"restart":{"LAB_PATCH":"1","LAB_PROGRAM":"raft"}}`,
		string(e.Serve(fmt.Appendf(nil, open, "lost-commit"))))
	e.Mutant = "1"
	const plain = `{"restart":{"LAB_PROGRAM":"raft"}}`
	require.JSONEq(t, plain, string(e.Serve(fmt.Appendf(nil, open, "free"))))
	e.Mutant, e.Playgrounds = "", nil
	require.JSONEq(t, plain, string(e.Serve(fmt.Appendf(nil, open, "free"))), "of another part")
}

func FuzzServe(f *testing.F) {
	for _, c := range []play.Command{{Cmd: "open", Case: header + crash}, {Cmd: "step"},
		{Cmd: "open", Link: play.EncodeLink(header)}, {Cmd: "rewind"}, {Cmd: "query"},
		{Cmd: "act", Action: play.Action{Op: "partition",
			Args: map[string]any{"side": []any{1}}}}} {
		text, _ := json.Marshal(c)
		f.Add(text)
	}
	short := *catalog.Raft
	short.TimeLimit = 2000 * ms
	f.Fuzz(func(t *testing.T, command []byte) {
		e := &play.Engine{T: t, Labs: []*catalog.Lab{&short}, Playgrounds: playgrounds.All}
		defer e.Close()
		e.Do(play.Command{Cmd: "open", Lab: "raft"})
		var reply play.Reply
		require.NoError(t, json.Unmarshal(e.Serve(command), &reply))
		if reply.Frame != nil {
			require.NotEqual(t, "broken", string(reply.Verdict.State), reply.Verdict.Text)
		}
	})
}
