package consensus

import "slices"

// members returns the configuration that this node uses. Without changes (§6), that has one set
// of voters, which are all servers.
func (n *Node) members() *Configuration { return n.configs.latest().Configuration }

// quorumReached returns the largest value that a majority of the voters has reached, and in joint
// consensus a majority of the old voters, too (§6). For matchIndex it is the N of Figure 2: "there
// exists an N such that a majority of matchIndex[i] ≥ N".
func (n *Node) quorumReached(value func(server int) int) int {
	reached := maxIndex
	for _, voters := range n.members().sets() {
		n.values = n.values[:0]
		for _, id := range voters {
			n.values = append(n.values, value(id))
		}
		slices.Sort(n.values)
		reached = min(reached, n.values[len(voters)-majority(voters)])
	}
	return reached
}

// isQuorum reports whether the servers for which is returns true are a quorum.
func (n *Node) isQuorum(is func(server int) bool) bool {
	return n.quorumReached(func(id int) int {
		if is(id) {
			return 1
		}
		return 0
	}) == 1
}

// majority returns the size of a majority of voters.
func majority(voters []int) int { return len(voters)/2 + 1 }
