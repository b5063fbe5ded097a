package manual

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

const sessionsFile = "testdata/commands.yaml"

// A session is a list of steps that run in order, and share a temporary folder.
type session struct {
	Name   string
	NotRun string `yaml:"not run"` // the reason why this test does not run the steps
	Steps  []step

	// These hold for each step that has none of its own.
	In      string
	Append  string
	Replace []string
}

// A step is a command of a page, or a script that prepares the next ones.
type step struct {
	Command string   // as the page shows it
	Prepare string   // the script of a step without a command
	In      string   // the working directory; the default is an empty folder in $WORK
	Replace []string // pairs of a placeholder or a costly argument, and its replacement
	Append  *string  // more arguments; a flag overrides an earlier one of the same name
	Status  int      // the expected exit status
}

// UnmarshalYAML lets a plain string stand for a step that has only a command.
func (s *step) UnmarshalYAML(decode func(any) error) error {
	if decode(&s.Command) == nil {
		return nil
	}
	type fields step
	return decode((*fields)(s))
}

// script returns what the shell runs for a step.
func (s session) script(st step) string {
	if st.Command == "" {
		return st.Prepare
	}
	more := s.Append
	if st.Append != nil {
		more = *st.Append
	}
	line := strings.NewReplacer(slices.Concat(st.Replace, s.Replace)...).Replace(st.Command)
	line = strings.NewReplacer("~/", "$WORK/", "/tmp/", "$WORK/").Replace(line)
	return strings.TrimSpace(line + " " + more)
}

func sessions(t *testing.T) (all []session) {
	file, err := os.Open(sessionsFile)
	require.NoError(t, err)
	defer file.Close()
	decoder := yaml.NewDecoder(file)
	decoder.KnownFields(true)
	require.NoError(t, decoder.Decode(&all))
	return all
}
