package playgrounds_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/play/playgrounds"
	"6.824/main/lab/internal/play/playtest"
)

type args = map[string]any

// A user plays a lab, and reads its panels in English.
type user struct {
	*playtest.Session
	t *testing.T
}

func visit(t *testing.T, lab, setup string) *user {
	t.Helper()
	return &user{playtest.Open(t, playgrounds.All, lab, setup), t}
}

// do uses a control and lets time pass. No check may fail, and all that is shown must have a text.
func (u *user) do(op, node string, arg args, d time.Duration) {
	u.t.Helper()
	u.Act(op, node, arg)
	u.wait(d)
}

func (u *user) wait(d time.Duration) {
	u.t.Helper()
	u.Run(d)
	require.Equal(u.t, play.Verdict{State: "ok"}, u.Verdict)
	for i := range u.Panels {
		u.rows(u.Panels[i])
	}
	for _, n := range u.Nodes {
		if n.RoleKey != "" {
			u.read(play.NewText(n.RoleKey))
		}
		for _, line := range n.Captions {
			u.read(line)
		}
	}
}

// refused returns why the lab refuses an action.
func (u *user) refused(op, node string, arg args) string {
	u.t.Helper()
	r := u.Do(play.Command{Cmd: "act", Action: play.Action{Op: op, Node: node, Args: arg}})
	require.NotNil(u.t, r.Error, "%s %v was accepted", op, arg)
	return u.read(r.Error)
}

var texts = catalog.Texts()

func (u *user) read(text *play.Text) string {
	u.t.Helper()
	require.True(u.t, texts.Has(text.Key), "%s has no text", text.Key)
	var values []any
	for name, value := range text.Args {
		values = append(values, name, value)
	}
	return texts.Say("", text.Key, values...)
}

// rows returns the rows of a panel, with bars between the cells.
func (u *user) rows(p play.Panel) (rows []string) {
	u.t.Helper()
	for _, text := range append([]*play.Text{p.Title, p.Note}, p.Columns...) {
		u.read(text)
	}
	for _, row := range p.Rows {
		require.Len(u.t, row, len(p.Columns))
		var cells []string
		for _, c := range row {
			if c.Text != nil {
				c.Literal = u.read(c.Text)
			}
			cells = append(cells, c.Literal)
		}
		rows = append(rows, strings.Join(cells, "|"))
	}
	return rows
}

// table returns the rows of the panel with a title.
func (u *user) table(title string) []string {
	u.t.Helper()
	i := slices.IndexFunc(u.Panels, func(p play.Panel) bool { return u.read(p.Title) == title })
	require.GreaterOrEqual(u.t, i, 0, "there is no panel %q", title)
	return u.rows(u.Panels[i])
}

// answer returns the latest request with its answer.
func (u *user) answer() string { return u.table("Requests")[0] }

// with returns the first node with a role.
func (u *user) with(role string) play.Node {
	u.t.Helper()
	i := slices.IndexFunc(u.Nodes,
		func(n play.Node) bool { return strings.HasSuffix(n.RoleKey, role) })
	require.GreaterOrEqual(u.t, i, 0, "no node is a %s", role)
	return u.Nodes[i]
}

// replays requires that the user has used every control of the setup, and that the case gives the
// same history twice more.
func (u *user) replays() {
	u.t.Helper()
	played := u.Export()
	lab := catalog.Find(u.Lab)
	for _, c := range lab.Controls {
		if !c.IsQuery && !slices.Contains(lab.Setup(u.Setup).DisabledOps, c.Op) {
			require.Contains(u.t, played.Case, fmt.Sprintf(`"op":%q`, c.Op))
		}
	}
	require.NotEmpty(u.t, played.Digest)
	for range 2 {
		u.Must(play.Command{Cmd: "open", Case: played.Case})
		require.Equal(u.t, played.Digest, u.Export().Digest)
	}
}

func TestStoreRetriesAndTakesSnapshots(t *testing.T) {
	u := visit(t, "store", "free")
	// The value is not unique, which must not confuse the check of the history.
	u.do("append", "client/0", args{"value": "a"}, 30*time.Millisecond)
	u.do("isolate", "client/0", nil, time.Second) // the reply is lost
	require.Contains(t, u.refused("get", "client/0", nil), "still waiting")
	require.Contains(t, u.refused("get", "kv/0", nil), "no such requests")
	u.do("rejoin", "client/0", nil, 3*time.Second)
	u.do("append", "client/1", args{"value": "a"}, time.Second)
	u.do("get", "client/1", nil, time.Second)
	require.Equal(t, `client/1|Get("x")|"aaa"`, u.answer())

	follower := u.with("follower").ID
	u.do("crash", follower, nil, 0)
	u.do("fill", "client/0", nil, 4*time.Second)
	u.do("restart", follower, nil, 2*time.Second)
	require.Equal(t, u.with("leader").Captions, u.with("follower").Captions)
	require.NotEqual(t, "snapshot up to 0", u.read(u.with("follower").Captions[1]))

	u.do("put", "client/1", args{"key": "<b>", "value": "东京"}, 0)
	u.do("crash", u.with("leader").ID, nil, 3*time.Second)
	u.do("get", "client/0", args{"key": "<b>"}, 3*time.Second)
	require.Equal(t, `client/0|Get("<b>")|"东京"`, u.answer())
	u.replays()
}

func TestShardsMoveWithTheirKeys(t *testing.T) {
	const keepers = "Who keeps which shards"
	u := visit(t, "shards", "free")
	require.Contains(t, u.refused("join", "", args{"group": "100"}), "already")
	require.Contains(t, u.refused("move", "", args{"group": "102"}), "has not joined")
	u.do("put", "client/1", nil, 0)
	u.do("join", "", nil, 2*time.Second)
	require.Equal(t, []string{"100|2|0 1 2 3 4|||", "101|2|5 6 7 8 9|||", "102|2||||"},
		u.table(keepers))
	u.do("append", "client/1", args{"key": "a"}, 0)
	u.do("move", "", args{"shard": 7}, time.Second)
	require.Equal(t, "100|3|0 1 2 3 4 7|||", u.table(keepers)[0])
	u.do("leave", "", nil, 2*time.Second)
	u.do("get", "client/0", args{"key": "a"}, time.Second)
	require.Equal(t, `client/0|Get("a")|"1b"`, u.answer())
	require.Equal(t, "100|4||||", u.table(keepers)[0])
	u.replays()
}

func TestMapReduceCountsDespiteCrashes(t *testing.T) {
	u := visit(t, "mr", "free")
	require.Contains(t, u.refused("count", "", args{"text": " … \n"}), "no words")
	require.Contains(t, u.refused("count", "", args{"text": strings.Repeat("a", 16_001)}), "16000")
	u.do("count", "", args{"text": "\ufeffTo be,\r\nor not to be: 你好，你"}, time.Second)
	u.do("crash", u.with("works").ID, nil, 2*time.Second)
	u.do("crash", "mr/coordinator", nil, time.Second)
	u.do("restart", "mr/coordinator", nil, 0)
	require.Empty(t, u.table("Counts"))
	u.wait(time.Minute)
	require.Equal(t, []string{"be|2", "to|2", "你|2", "not|1", "or|1", "好|1"}, u.table("Counts"))
	require.Contains(t, u.read(u.Panels[0].Note), "Words: 9;")

	u.do("count", "", nil, 5*time.Second) // which the next job interrupts
	u.do("count", "", args{"text": "again"}, 20*time.Second)
	require.Equal(t, []string{"again|1"}, u.table("Counts"))
	u.replays()
}

// mrPicture returns a line for each page and pile: who has had it, and its most frequent words.
func (u *user) mrPicture() (lines []string) {
	u.t.Helper()
	var job map[string][]struct {
		Attempts []struct{ Node, State string }
		Sources  []int
		Top      []struct {
			Word, Total string
			Parts       []int
		}
	}
	b, err := json.Marshal(u.DrawingData)
	require.NoError(u.t, err)
	require.NoError(u.t, json.Unmarshal(b, &job))
	for _, task := range slices.Concat(job["pages"], job["piles"]) {
		lines = append(lines, fmt.Sprint(task.Attempts, task.Sources, task.Top))
	}
	return lines
}

func TestMapReducePictureFollowsTheFiles(t *testing.T) {
	u := visit(t, "mr", "free")
	require.Empty(t, u.mrPicture())
	u.do("count", "", args{"text": "sea sea, sea see, a a, a a, see see, a sea"}, 3*time.Second)
	u.do("crash", "mr/worker1", nil, 0)
	require.Equal(t, []string{
		"[{mr/worker0 done}] [] [{sea  [2]}]",
		"[{mr/worker1 done}] [] [{sea  [1]} {see  [1]}]",
		"[{mr/worker2 done}] [] [{a  [2]}]",
		"[{mr/worker0 busy}] [] []", "[{mr/worker1 lost}] [] []", "[{mr/worker2 busy}] [] []",
		"[] [] []", "[] [] []", "[] [] []",
	}, u.mrPicture())
	u.wait(time.Minute)
	picture := u.mrPicture()
	require.Regexp(t, `^\[{mr/worker1 lost} {mr/worker. done}] \[] \[{see  \[2]}]`, picture[4])
	require.Contains(t, picture[6], "[0 1 5] [{sea 4 [2 1 1]}]")
	require.Contains(t, picture[7], "[1 4] [{see 3 [1 2]}]")
	require.Contains(t, picture[8], "[2 3 5] [{a 5 [2 2 1]}]")

	// The engine sends the picture with every frame, so it must stay small.
	long := strings.Repeat("é", 2000)
	text := long + " " + long
	for i := 0; len(text) < 15_990; i++ {
		text += fmt.Sprint(" ", i)
	}
	u.do("count", "", args{"text": text}, time.Minute)
	all := strings.Join(u.mrPicture(), "\n")
	require.Contains(t, all, "{"+long[:80]+"… 2 [2]}")
	require.Less(t, len(all), 2000)
}

func TestGeneralsOutliveTheirTraitor(t *testing.T) {
	for setup, generals := range map[string]int{"free": 4, "signed": 3} {
		u := visit(t, "generals", setup)
		traitor := fmt.Sprint("general/", generals-1)
		require.Contains(t, u.refused("tell", "general/0", args{"to": traitor}), "stays loyal")
		require.Contains(t, u.refused("tell", traitor, args{"to": traitor}), "another one")
		lies := 0
		for _, first := range []string{"attack", "retreat", "silence"} {
			for _, second := range []string{"attack", "retreat", "truth"} {
				u.do("tell", traitor, args{"to": "general/0", "says": first}, 0)
				u.do("tell", traitor, args{"to": "general/1", "says": second}, 16*time.Second)
				lies += strings.Count(string(u.Events), `"kind":"lie"`)
			}
		}
		require.Greater(t, lies, 20)
		u.replays()
	}
}

// The next battle begins in the step that decides one.
func TestAWinShowsItsBattle(t *testing.T) {
	u := visit(t, "generals", "three")
	u.do("tell", "general/2", args{"to": "general/1", "says": "retreat"}, 0)
	u.Run(5 * time.Second)
	require.Equal(t, "won", string(u.Verdict.State))
	require.Equal(t, "general/0", u.with("commander").ID)
	var events []struct {
		Seq  int
		Text string
	}
	require.NoError(t, json.Unmarshal(u.Events, &events))
	require.Equal(t, "Decided", events[u.Verdict.Seq-events[0].Seq].Text)
	require.Less(t, u.Verdict.Seq, events[len(events)-1].Seq)
}

func TestPaxosSurvivesSilenceButNoLie(t *testing.T) {
	u := visit(t, "paxos", "free")
	leader, other := u.with("proposer").ID, u.with("acceptor").ID
	u.do("tell", leader, args{"to": other, "says": "silence"}, 0)
	u.do("write", "client/0", nil, 3*time.Second)
	u.do("read", "client/1", nil, 3*time.Second)
	require.Equal(t, `client/1|Read("x")|"b"`, u.answer())
	u.replays()

	// If all are told the same lie they agree, but on a value that nobody has written.
	u = visit(t, "paxos", "free")
	for _, n := range u.Nodes {
		if n.ID != leader && !n.IsClient {
			u.do("tell", leader, args{"to": n.ID}, 0)
		}
	}
	u.do("write", "client/0", nil, time.Second)
	u.do("crash", leader, nil, 0)
	u.Act("read", "client/1", nil)
	u.Run(5 * time.Second)
	require.Equal(t, "linearizability", u.Verdict.Check)
}

func TestPBFTReplacesALyingPrimary(t *testing.T) {
	u := visit(t, "pbft", "free")
	for _, says := range []string{"null", "forged"} {
		for to := range map[string]int{"null": 1, "forged": 3}[says] {
			u.do("tell", "pbft/0", args{"to": fmt.Sprint("pbft/", to+1), "says": says}, 0)
		}
		require.Equal(t, "pbft/0", u.with("primary").ID)
		u.do("write", "client/0", args{"value": says + "!"}, 5*time.Second)
	}
	require.Equal(t, "pbft/1", u.with("primary").ID)
	u.do("read", "client/1", nil, 2*time.Second)
	require.Equal(t, `client/1|Read("x")|"forged!"`, u.answer())
	u.replays()
}

// A link may have actions at one instant, of which one makes the next impossible.
func TestSimultaneousActionsAreHarmless(t *testing.T) {
	for lab, actions := range map[string][]string{
		"store":  {`"op":"get","node":"client/0"`, `"op":"fill","node":"client/0"`},
		"shards": {`"op":"leave"`, `"op":"move"`},
		"mr":     {`"op":"count"`, `"op":"count"`},
		"ledger": {`"op":"truncate","arg":{"height":1}`, `"op":"search","arg":{"height":9}`},
	} {
		u := visit(t, lab, "free")
		u.Run(6 * time.Second)
		text := strings.TrimSpace(u.Export().Case)
		for _, a := range actions {
			text += "\n{\"at\":\"4s\"," + a + "}"
		}
		u.Must(play.Command{Cmd: "open", Case: text})
		require.Equal(t, 2, *u.NumPerformed, lab)
		u.wait(0)
	}
}
