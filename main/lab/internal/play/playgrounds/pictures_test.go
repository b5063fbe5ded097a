package playgrounds_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// drawn returns a part of what the lab tells its picture, as JSON.
func (u *user) drawn(path ...any) string {
	u.t.Helper()
	text, err := json.Marshal(u.DrawingData)
	require.NoError(u.t, err)
	var part any
	require.NoError(u.t, json.Unmarshal(text, &part))
	for _, step := range path {
		if list, ok := part.([]any); ok {
			part = list[step.(int)]
		} else {
			part = part.(map[string]any)[fmt.Sprint(step)]
		}
	}
	text, err = json.Marshal(part)
	require.NoError(u.t, err)
	return string(text)
}

func TestStorePictureShowsEachServersOwnState(t *testing.T) {
	u := visit(t, "store", "free")
	leader, behind := u.with("leader").ID, u.with("follower").ID
	u.do("pause", behind, nil, 0)
	u.do("append", "client/0", nil, 30*time.Millisecond)
	u.do("isolate", "client/0", nil, 100*time.Millisecond) // the reply is lost
	require.Equal(t, `[["x","ab"]]`, u.drawn("desks", leader, "lockers"))
	require.Equal(t, `[["x","a"]]`, u.drawn("desks", behind, "lockers"))
	require.Equal(t, `[{"client":"client/0","no":1}]`, u.drawn("desks", behind, "done"))

	u.do("resume", behind, nil, 0)
	u.do("rejoin", "client/0", nil, 3*time.Second)
	require.JSONEq(t, `{"snapshot":0, "lockers":[["x","ab"]],
		"done":[{"client":"client/0","no":2}],
		"log":[{"index":1,"committed":true,"op":"open"},
		{"index":2,"committed":true,"op":"put","key":"x","value":"a","client":"client/0","no":1},
		{"index":3,"committed":true,"op":"append","key":"x","value":"b",
			"client":"client/0","no":2},
		{"index":4,"committed":true,"op":"append","key":"x","value":"b","client":"client/0","no":2,
			"again":true}]}`, u.drawn("desks", behind))

	u.do("crash", behind, nil, 0)
	u.do("fill", "client/0", nil, 4*time.Second)
	u.do("restart", behind, nil, 2*time.Second)
	require.Equal(t, `[["n","20"],["x","ab"]]`, u.drawn("desks", behind, "lockers"))
	require.NotEqual(t, "0", u.drawn("desks", behind, "snapshot"))
}

func TestShardsPictureShowsBoxesAndPlans(t *testing.T) {
	u := visit(t, "shards", "free")
	const box = `{"done":[{"client":"client/0","no":1}],"lockers":[["a","1"]],"state":"serving"}`
	require.Equal(t, box, u.drawn("teams", 100, "boxes", 7))
	u.do("join", "", nil, 2*time.Second)
	require.Equal(t, `{"state":"absent"}`, u.drawn("teams", 100, "boxes", 7))
	require.Equal(t, box, u.drawn("teams", 101, "boxes", 7))
	require.Equal(t, "101", u.drawn("plan", "owners", 7))
	require.Equal(t, `{"client/0":1}`, u.drawn("known"))
	u.do("get", "client/0", args{"key": "a"}, time.Second)
	require.Equal(t, `{"client/0":2}`, u.drawn("known"))
	require.Equal(t, `{"done":true,"key":"a","op":"get","value":"1"}`,
		u.drawn("slips", "client/0"))
}
