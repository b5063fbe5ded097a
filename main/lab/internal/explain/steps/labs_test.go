package steps

import (
	"io"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/workspace"
)

// A step with no test, or with one that a module can't run, would never turn green.
func TestEveryStepCanTurnGreen(t *testing.T) {
	tier.Long(t, "it builds every skeleton")
	for _, lab := range skeleton.Labs() {
		t.Run(lab, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), lab)
			require.NoError(t, skeleton.Write(lab, dir, "../../../../.."))
			t.Chdir(dir)
			var module workspace.Subject
			require.NoError(t, module.Find())
			ws, all, err := module.Open(t.Context(), gotool.BuildOptions{},
				screen.Plain(io.Discard))
			require.NoError(t, err)
			defer ws.Close()
			p := New(skeleton.Parts(lab, words.English), all[0].Scenarios)
			require.NotEmpty(t, p.steps)
			for i, s := range p.steps {
				require.NotEmpty(t, s.scenarios, "%s, step %d", s.part.Name, s.Number)
				for _, sc := range s.scenarios {
					if isUnimplemented(sc) {
						require.Positive(t, i, "the first step needs more: %s", sc.Skip)
					} else if s.isRequiredButSkipped(sc) &&
						sc.Cause != contract.NoStalls { // it has no lock yet
						t.Errorf("%s, step %d: %s: %s", s.part.Name, s.Number, sc.Name, sc.Skip)
					}
				}
				require.True(t, i == 0 || s.part == p.steps[0].part || !p.isStarted(s.part),
					"%s looks begun", s.part.Name)
			}
		})
	}
}
