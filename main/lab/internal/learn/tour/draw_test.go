package tour

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "draw the pictures and quote the excerpts again")

// TestPictures compares the pictures of all tours with the transcripts that they are drawn from.
func TestPictures(t *testing.T) {
	files, err := filepath.Glob(repository + "/*/" + File)
	require.NoError(t, err)
	pictures := 0
	for _, file := range files {
		lab := filepath.Base(filepath.Dir(file))
		tour, err := Read(repository, lab, lab)
		require.NoError(t, err)
		for _, b := range tour.blocks {
			m := picture.FindStringSubmatch(b.text)
			if m == nil {
				continue
			}
			pictures++
			file := filepath.Join(repository, lab, m[2])
			transcript, err := os.ReadFile(strings.TrimSuffix(file, ".svg") + ".txt")
			require.NoError(t, err)
			drawn, err := Draw(string(transcript))
			require.NoError(t, err, file)
			if *update {
				require.NoError(t, os.WriteFile(file, drawn, 0o644))
			}
			now, err := os.ReadFile(file)
			require.NoError(t, err)
			require.Equal(t, string(now), string(drawn),
				"%s: if its transcript has changed, run make tours",
				file)
		}
	}
	require.GreaterOrEqual(t, pictures, 2)
}

// picture matches a line that is only a picture.
var picture = regexp.MustCompile(`^!\[([^\]]+)\]\(([^)]+)\)\n$`)
