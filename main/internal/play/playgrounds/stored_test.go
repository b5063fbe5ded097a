package playgrounds_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/play"
)

// That release's engine made the links. Each line has the digest that it gave, and the link.
func TestOldLinksShowTheSameHistory(t *testing.T) {
	text, err := os.ReadFile("testdata/stored/599c6425/links.txt")
	require.NoError(t, err)
	require.NotEmpty(t, text)
	u := visit(t, "raft", "free")
	for line := range strings.Lines(string(text)) {
		digest, link, _ := strings.Cut(strings.TrimSpace(line), " ")
		require.Nil(t, u.Must(play.Command{Cmd: "open", Link: link}).Notice, link)
		require.NotEmpty(t, u.Actions, link)
		require.Equal(t, digest, u.Export().Digest, link)
	}
}
