package program

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
)

func TestVersionEndsWithTheRelease(t *testing.T) {
	var out strings.Builder
	PrintVersion(&out, "lab")
	want := fmt.Sprintf(`^lab \S+ go.* \w+/\w+ \(release %d\)\n$`, contract.Release)
	require.Regexp(t, want, out.String())
}
