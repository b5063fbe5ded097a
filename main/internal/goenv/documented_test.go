package goenv

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// documented returns what matches a pattern in a page of go help.
func documented(t *testing.T, topic, pattern string) (names []string) {
	help, err := exec.Command("go", "help", topic).Output()
	require.NoError(t, err)
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(help), -1) {
		names = append(names, strings.Split(m[1], ", ")...)
	}
	require.Greater(t, len(names), 20)
	return names
}

// A flag of a newer Go fails this test until somebody has decided about it.
func TestEveryBuildFlagIsPassedOnOrIgnored(t *testing.T) {
	ignored := strings.Fields("C a n v work x json buildvcs cover covermode coverpkg")
	for _, name := range documented(t, "build", `(?m)^\t-(\w+)`) {
		assert.Equal(t, slices.Contains(ignored, name), kept("-"+name, "") == nil, name)
	}
}

func TestEveryVariableButTwoReachesTheGoCommand(t *testing.T) {
	set := "\n" + strings.Join(Read().Env(Users), "\n")
	for _, name := range documented(t, "environment", `(?m)^\t([A-Z][A-Z0-9_, ]+)$`) {
		assert.Equal(t, name == "GOFLAGS" || name == "GO111MODULE",
			strings.Contains(set, "\n"+name+"="), name)
	}
}
