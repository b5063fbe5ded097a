package playgrounds_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/play"
)

// A digest covers the bytes of log entries and the fields of messages, and both have changed.
var changedDigests = map[string]string{
	"cc278dae21bffebcaf2dc913c30b8ff4": "86ad6c8306af075d7c38761511a47ecc", // raft
	"76180487eed8b1947500623f45b18c27": "cd62c11b54562967cfb0401d6af71862", // store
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
