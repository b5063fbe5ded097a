package testbin

import (
	"bytes"
	"io"
	"testing"

	"github.com/stretchr/testify/require"
)

// Package exec copies a process's output with io.Copy.
func TestAFloodOfOutputIsCutWhenCopied(t *testing.T) {
	flood := io.LimitReader(bytes.NewReader(make([]byte, 2*maxPrefixSize)), 2*maxPrefixSize)
	var b prefixBuffer
	_, err := io.Copy(&b, flood)
	require.NoError(t, err)
	require.Equal(t, maxPrefixSize, len(b.String()))
}
