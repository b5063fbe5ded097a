//go:build !part || part_stores

package playgrounds

import (
	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/raft"
)

// raftStatuses maps each server of a replicated service to the latest status of its Raft.
type raftStatuses map[string]raft.Status

// trackRaftStatuses returns a map that is kept up to date while world runs.
func trackRaftStatuses(world *play.Playground) raftStatuses {
	statuses := raftStatuses{}
	world.OnAnyEvent(func(event sim.Event) {
		if transition, ok := event.State.(raft.Transition); ok {
			statuses[event.Node] = transition.Status
		}
	})
	return statuses
}

// describeNode labels a server with its Raft role. It ignores clients and crashed servers.
func (s raftStatuses) describeNode(node *play.Node) {
	status, isServer := s[node.ID]
	if !isServer || node.State == play.NodeDown {
		return
	}
	switch status.Role {
	case raft.Leader:
		node.RoleKey = "play.raft.leader"
		node.Tone = play.ToneLeader
	case raft.Follower:
		node.RoleKey = "play.raft.follower"
	default:
		node.RoleKey = "play.raft.candidate"
		node.Tone = play.ToneBusy
	}
}
