package shell

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestShellReadsTheWordsBack(t *testing.T) {
	sh, err := exec.LookPath("sh")
	if err != nil {
		t.Skip(err)
	}
	words := []string{"", "li [late]", "实验 一", "it's", `C:\labs`, "{a,b}", "\xff"}
	for c := rune(1); c < 128; c++ {
		words = append(words, string(c), "a"+string(c)+"b")
	}
	out, err := exec.Command(sh, "-c", `printf '%s\0' `+Join(words...)).Output()
	require.NoError(t, err)
	require.Equal(t, strings.Join(words, "\x00")+"\x00", string(out))
}

func TestPlainWordsStayPlain(t *testing.T) {
	require.Equal(t, "lab -seed=1 ../实验/a_b", Join("lab", "-seed=1", "../实验/a_b"))
	require.Equal(t, "./-x", Path("-x"))
}
