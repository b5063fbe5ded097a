package shardctrler

import (
	"fmt"
	"hash/crc32"
	"slices"
)

// A controller that was restored from a backup has the same cluster ID as before, but another
// history: it may lack a configuration, or may have used its number again. Disks can be exchanged
// between any two requests, so a check of the history holds only for the request that carries it.

// Pin returns a client whose Query, Standings and Report are executed only by a controller that
// has config under its number. Otherwise they change nothing, and fail with ErrWrongCluster. The
// two clients share their servers, their cluster and their session.
func (c *Client) Pin(config Config) *Client {
	return &Client{service: c.service, pin: pinOf(config)}
}

// otherHistory is the result.Err of a request whose pinned configuration the controller lacks.
const otherHistory = "ErrOtherHistory"

var errOtherHistory = fmt.Errorf("%w: the controller has another history, without configuration",
	ErrWrongCluster)

// A pin identifies a configuration. The zero pin stands for configuration 0, which all have.
type pin struct{ num, checksum int }

// pinOf returns the pin of a configuration. Reports log their pins, so the checksum of a
// configuration must never change. It has 31 bits, to fit into an int on all platforms.
func pinOf(c Config) pin {
	if c.Num == 0 {
		return pin{}
	}
	b := fmt.Appendf(nil, "%d", c.Shards)
	for _, gid := range c.GIDs() {
		b = fmt.Appendf(b, "%d %x", gid, c.Groups[gid])
	}
	return pin{c.Num, int(crc32.ChecksumIEEE(b) >> 1)}
}

// encode returns the pin as a value for op.GIDs.
func (p pin) encode() []int {
	if p.num == 0 {
		return nil
	}
	return []int{p.num, p.checksum}
}

// checkPin returns a refusal if a request is pinned to a configuration that the machine lacks.
func (m *extended) checkPin(o op) (refusal result, ok bool) {
	if len(o.GIDs) == 0 || slices.Equal(o.GIDs, pinOf(m.at(o.GIDs[0])).encode()) {
		return result{}, true
	}
	return result{Err: otherHistory, About: o.GIDs[0]}, false
}
