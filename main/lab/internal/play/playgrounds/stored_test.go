package playgrounds_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/play"
)

// A digest covers the bytes of log entries, the fields of messages and the names of types, and all
// of these have changed.
var changedDigests = map[string]string{
	"cc278dae21bffebcaf2dc913c30b8ff4": "e90cb5d0c1819070dcbb0787638cfe1f", // raft
	"76180487eed8b1947500623f45b18c27": "13506b1e0e33d181ce341c0a89f81eed", // store
}

// That release's engine made the links. Each line has the digest that it gave, and the link.
func TestOldLinksShowTheSameHistory(t *testing.T) {
	text, err := os.ReadFile("testdata/stored/599c6425/links.txt")
	require.NoError(t, err)
	require.NotEmpty(t, text)
	u := visit(t, "raft", "free")
	for line := range strings.Lines(string(text)) {
		digest, link, _ := strings.Cut(strings.TrimSpace(line), " ")
		var notice *play.Text
		if now, changed := changedDigests[digest]; changed {
			digest, notice = now, play.NewText("play.notice.release")
		}
		require.Equal(t, notice, u.Must(play.Command{Cmd: "open", Link: link}).Notice, link)
		require.NotEmpty(t, u.Actions, link)
		require.Equal(t, digest, u.Export().Digest, link)
	}
}
