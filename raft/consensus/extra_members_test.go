package consensus

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyAWholeAndValidConfigurationIsDecoded(t *testing.T) {
	for _, c := range []Configuration{
		{Members: Servers(1)},
		{Members: Members{[]int{0, 200, maxServer}, []int{7}}, Old: []int{0, 300}},
	} {
		b := c.encode()
		got, err := decodeConfiguration(b)
		require.NoError(t, err)
		require.Equal(t, c, got)
		for size := range b {
			_, err := decodeConfiguration(b[:size])
			require.Error(t, err, "%d bytes of %+v", size, c)
		}
		_, err = decodeConfiguration(append(b, 0))
		require.Error(t, err, "a byte more")
	}
	for _, c := range []Configuration{
		{}, {Members: Members{Voters: []int{1, 0}}}, {Members: Members{[]int{1}, []int{1}}},
		{Members: Servers(1), Old: []int{maxServer + 1}},
	} {
		_, err := decodeConfiguration(c.encode())
		require.Error(t, err, "%+v", c)
	}
	overflow := slices.Repeat([]byte{0xff}, 11)
	for _, b := range [][]byte{overflow, append([]byte{1}, overflow...)} {
		_, err := decodeConfiguration(b)
		require.Error(t, err)
	}
}

func TestSortedMembersShareNoMemory(t *testing.T) {
	m := Members{[]int{2, 1}, []int{4, 3}}
	sorted := m.Sorted()
	require.Equal(t, Members{[]int{1, 2}, []int{3, 4}}, sorted)
	require.Equal(t, Members{[]int{2, 1}, []int{4, 3}}, m)
	require.False(t, sorted.Equal(Members{sorted.Voters, nil}))
	require.False(t, sorted.Equal(Members{nil, sorted.Learners}))
}

// The list of configurations answers as a scan of the log does.
func TestConfigurationsAreThoseOfTheLog(t *testing.T) {
	voters := []int{0, 0, 1, 1, 1, 2, 3, 3} // the only voter after each index
	var entries []Entry
	for i, id := range voters[1:] {
		c := Configuration{Members: Members{Voters: []int{id}}}
		entries = append(entries, Entry{NoOp: id != voters[i], Data: c.encode()})
	}
	all := configurations{{&Configuration{Members: Servers(1)}, 0}}.write(1, EntriesOf(entries...))
	for first := range voters {
		for last := first; last < len(voters); last++ {
			cs := all.compact(first).write(last+1, Entries{})
			require.Len(t, cs, voters[last]-voters[first]+1)
			for index := first; index <= last; index++ {
				require.Equal(t, slices.Index(voters, voters[index]), cs.at(index).index)
				for id := range 4 {
					require.Equal(t, slices.Contains(voters[index:last+1], id),
						cs.hasSince(index, id))
				}
			}
		}
	}
}
