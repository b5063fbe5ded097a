//go:build race

package cover

import (
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var shared int

func TestMarksHideNoRace(t *testing.T) {
	if os.Getenv("COVER_RACES") != "" {
		go func() {
			shared++
			Mark(1)
		}()
		time.Sleep(200 * time.Millisecond)
		Mark(1)
		shared++
		time.Sleep(200 * time.Millisecond)
		return
	}
	cmd := exec.Command(os.Args[0], "-test.run=^TestMarksHideNoRace$")
	cmd.Env = append(os.Environ(), "COVER_RACES=1")
	out, _ := cmd.CombinedOutput()
	require.Contains(t, string(out), "DATA RACE")
}
