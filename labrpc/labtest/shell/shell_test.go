package shell

import (
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// readBack checks that a shell, if it is installed, reads the quoted words as they were. The
// script prints a zero byte after each of the words that follow it.
func readBack(t *testing.T, shell, script string, quote func(string) string, words []string) {
	if _, err := exec.LookPath(shell); err != nil {
		t.Skip(err)
	}
	for _, word := range words {
		script += " " + quote(word)
	}
	out, err := exec.Command(shell, "-c", script).Output()
	require.NoError(t, err)
	require.Equal(t, append(words, ""), strings.Split(string(out), "\x00"))
}

const printWords = `printf '%s\0'`

func TestShellReadsTheWordsBack(t *testing.T) {
	words := []string{"", "li [late]", "实验 一", "it's", `C:\labs`, "{a,b}", "\xff"}
	for c := rune(1); c < 128; c++ {
		words = append(words, string(c), "a"+string(c)+"b")
	}
	readBack(t, "sh", printWords, quotePOSIX, words)
}

// cmd reads such words in make windows.
func TestShellsOfWindowsReadTheWordsBack(t *testing.T) {
	words := []string{"C:/Users/Li Lei/实验 (1)", "it's", "it's $HOME", "a%PATH%b", "a!b", "a,b",
		"^TestA$/^B$", `^a\.b$`, "-lab.seed=7", "-lab.faults=C:/a b/c", `\\host\share`, `a\`, "$x",
		"“a”", "@a"}
	for c := ' '; c < 127; c++ {
		words = append(words, "a"+string(c)+"b", "a$"+string(c)+"b", "a"+string(c))
	}
	t.Run("bash", func(t *testing.T) { readBack(t, "bash", printWords, quoteWindows, words) })
	t.Run("PowerShell", func(t *testing.T) {
		if runtime.GOOS == "windows" {
			t.Skip("needs the program printf")
		}
		readBack(t, "pwsh", printWords, quoteWindows, words)
	})
}

func TestWindowsGetsDoubleQuotesOnlyWhereNeeded(t *testing.T) {
	for text, want := range map[string]string{
		"C:/实验/a.case": "C:/实验/a.case", "-seed": "-seed", "C:/a b": `"C:/a b"`,
		"^TestA$": `"^TestA$"`, "-lab.seed=7": `"-lab.seed=7"`, "C:/a$b": `C:/a"$"b`,
	} {
		require.Equal(t, want, quoteWindows(text))
	}
	require.Equal(t, `C:/Program" "Files/lab.exe`, quoteSpecialRuns("C:/Program Files/lab.exe"))
}

func TestPlainWordsStayPlain(t *testing.T) {
	require.Equal(t, "lab -seed=1 ../实验/a_b", Join("lab", "-seed=1", "../实验/a_b"))
	require.Equal(t, "./-x", Path("-x"))
}
