package number

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFormats(t *testing.T) {
	require.Equal(t, "0", Count(0))
	require.Equal(t, "999", Count(999))
	require.Equal(t, "1,000", Count(1000))
	require.Equal(t, "-1,234,567", Count(-1234567))
	require.Equal(t, "-123", Count(-123))
	require.Equal(t, "1 seed", Plural(1, "seed"))
	require.Equal(t, "1,200 seeds", Plural(1200, "seed"))
	require.Equal(t, "0.12 s", Seconds(120e6))
	require.Equal(t, "12.3 s", Seconds(12345e6))
	require.Equal(t, "1,235 s", Seconds(1234567e6))
	require.Equal(t, "-", Rate(0))
	require.Equal(t, "9.9", Rate(9.94))
	require.Equal(t, "1,500", Rate(1500))
	require.Equal(t, "0:07", Clock(7e9))
	require.Equal(t, "1:02:03", Clock(3723e9))
}
