package words_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/words"
)

func TestNear(t *testing.T) {
	names := []string{"TestFigure82C", "TestFigure8Unreliable2C", "TestBackup2B",
		"TestBasicAgree2B"}
	require.Equal(t, []string{"TestFigure82C", "TestFigure8Unreliable2C"},
		words.Near("figure8", names))
	require.Equal(t, []string{"TestBackup2B"}, words.Near("TestBakcup2B", names))
	require.Empty(t, words.Near("TestSomethingElse", names))
	require.Equal(t, []string{"pause"}, words.Near("apsue", []string{"pause"}),
		"letters that swapped places count once a pair")
}
