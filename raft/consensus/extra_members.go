package consensus

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
)

// Members are the servers of a cluster, by ID.
type Members struct {
	Voters []int // elect leaders and commit entries
	// Learners receive the log but have no vote (dissertation §4.2.1). No server is both.
	Learners []int
}

// Servers returns n voters with the IDs 0 to n-1: the members of a cluster that never changes.
func Servers(n int) Members {
	var m Members
	for id := range n {
		m.Voters = append(m.Voters, id)
	}
	return m
}

// Check returns an error if nobody can be elected, or a server is listed twice.
func (m Members) Check() error {
	if len(m.Voters) == 0 {
		return errors.New("there is no voter")
	}
	all := slices.Concat(m.Voters, m.Learners)
	slices.Sort(all)
	for i, id := range all {
		if id < 0 || id > maxServer {
			return fmt.Errorf("invalid ID %d", id)
		}
		if i > 0 && id == all[i-1] {
			return fmt.Errorf("server %d is listed twice", id)
		}
	}
	return nil
}

// maxServer is the largest ID. It is small enough that ID+1 fits into 32 bits.
const maxServer = 1<<31 - 2

// Sorted returns m with its IDs in order, in memory of its own.
func (m Members) Sorted() Members {
	m.Voters, m.Learners = slices.Clone(m.Voters), slices.Clone(m.Learners)
	slices.Sort(m.Voters)
	slices.Sort(m.Learners)
	return m
}

// Equal reports whether m and o are the same members, if both are sorted.
func (m Members) Equal(o Members) bool {
	return slices.Equal(m.Voters, o.Voters) && slices.Equal(m.Learners, o.Learners)
}

// Configuration says whose votes make a quorum: a majority of the voters and, in joint consensus,
// a majority of Old as well (§6). Configurations are immutable.
type Configuration struct {
	Members
	Old []int // the voters that are being replaced; nil except in joint consensus
}

// sets returns the sets of voters that must each have a majority.
func (c *Configuration) sets() [][]int {
	if c.Old == nil {
		return [][]int{c.Voters}
	}
	return [][]int{c.Voters, c.Old}
}

// votes reports whether a server has a vote.
func (c *Configuration) votes(id int) bool {
	return slices.Contains(c.Voters, id) || slices.Contains(c.Old, id)
}

// has reports whether a server is a voter or a learner.
func (c *Configuration) has(id int) bool { return c.votes(id) || slices.Contains(c.Learners, id) }

// servers returns everybody who receives the log, in order.
func (c *Configuration) servers() []int {
	all := slices.Concat(c.Voters, c.Old, c.Learners)
	slices.Sort(all)
	return slices.Compact(all)
}

// encode returns c as the data of a log entry.
func (c *Configuration) encode() (b []byte) {
	for _, ids := range [][]int{c.Voters, c.Learners, c.Old} {
		b = binary.AppendUvarint(b, uint64(len(ids)))
		for _, id := range ids {
			b = binary.AppendUvarint(b, uint64(id))
		}
	}
	return b
}

// decodeConfiguration is the reverse of encode.
func decodeConfiguration(b []byte) (c Configuration, err error) {
	for _, ids := range []*[]int{&c.Voters, &c.Learners, &c.Old} {
		size, n := binary.Uvarint(b)
		if n <= 0 || size > uint64(len(b)) {
			return c, errConfiguration
		}
		b = b[n:]
		for range size {
			id, n := binary.Uvarint(b)
			if n <= 0 || id > maxServer {
				return c, errConfiguration
			}
			*ids, b = append(*ids, int(id)), b[n:]
		}
	}
	if len(b) > 0 || c.Check() != nil || !slices.IsSorted(c.Voters) {
		return c, errConfiguration
	}
	return c, nil
}

var errConfiguration = errors.New("consensus: malformed configuration")

// configurations are those of a log: the latest one of the snapshot, and then one for each entry
// that changes it. A server uses the last one, whether it is committed or not (§6): otherwise a
// majority of the old servers and one of the new ones could decide without each other.
type configurations []indexedConfig

// An indexedConfig is a configuration with its place in the log.
type indexedConfig struct {
	*Configuration
	index int // of the entry; 0 for the one that the cluster started with
}

func (cs configurations) latest() indexedConfig { return cs[len(cs)-1] }

// at returns the configuration after the entry at index.
func (cs configurations) at(index int) indexedConfig {
	for i := len(cs) - 1; i > 0; i-- {
		if cs[i].index <= index {
			return cs[i]
		}
	}
	return cs[0]
}

// hasSince reports whether a server is in the configuration at index, or in a later one.
func (cs configurations) hasSince(index, id int) bool {
	i := len(cs) - 1
	for i > 0 && cs[i].index > index && !cs[i].has(id) {
		i--
	}
	return cs[i].has(id)
}

// encodedAt returns what a snapshot up to index says of the members: see Snapshot.Members.
func (cs configurations) encodedAt(index int) []byte {
	if c := cs.at(index); c.index > 0 {
		return c.encode()
	}
	return nil
}

// write returns the configurations after the log was truncated before index, and entries were
// appended.
func (cs configurations) write(index int, entries Entries) configurations {
	for len(cs) > 1 && cs.latest().index >= index {
		cs = cs[:len(cs)-1]
	}
	for i, e := range entries.All() {
		if !e.changesMembers() {
			continue
		}
		// No correct leader writes a malformed configuration, so such an entry is ignored.
		if c, err := decodeConfiguration(e.Data); err == nil {
			cs = append(slices.Clip(cs), indexedConfig{&c, index + i})
		}
	}
	return cs
}

func (e *Entry) changesMembers() bool { return e.NoOp && len(e.Data) > 0 }

// compact drops the configurations before the one that is in force at a snapshot's index.
func (cs configurations) compact(index int) configurations {
	i := 0
	for i+1 < len(cs) && cs[i+1].index <= index {
		i++
	}
	return cs[i:]
}
