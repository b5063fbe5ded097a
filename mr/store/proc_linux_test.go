package store

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFileWithoutASizeIsNotTakenForEmpty(t *testing.T) {
	_, err := OpenFile("/proc/self/status")
	require.ErrorContains(t, err, "has contents but no size")
}
