//go:build !part || part_raft

package playgrounds

func init() {
	All["raft"] = startRaft
}
