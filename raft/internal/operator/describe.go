package operator

import (
	"encoding/json"
	"fmt"
	"strconv"

	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

// describeOperation shows the operator's own operations: see [sim.World.DescribeOperations].
func (o *Operator) describeOperation(op sim.Operation) string {
	c, _ := o.find(op.Node)
	if c == nil {
		return ""
	}
	return DescribeRequest(op, c.Servers)
}

// DescribeRequest shows a transfer of leadership or a change of the members as a call, with the
// names of the servers in place of their IDs. It returns "" for any other operation of a case.
func DescribeRequest(op sim.Operation, servers []string) string {
	switch op.Op {
	case "transfer":
		var to int
		if err := json.Unmarshal(op.Arg, &to); err == nil {
			return fmt.Sprintf("TransferLeadership(%s)", namesOf(servers, to)[0])
		}
	case "change":
		var m raft.Members
		if err := json.Unmarshal(op.Arg, &m); err == nil {
			return fmt.Sprintf("Change(voters=%v, learners=%v)", namesOf(servers, m.Voters...),
				namesOf(servers, m.Learners...))
		}
	}
	return ""
}

// namesOf returns the names of the servers with the given IDs. An ID that no server has, as in an
// edited case, stays a number.
func namesOf(servers []string, ids ...int) []string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = strconv.Itoa(id)
		if 0 <= id && id < len(servers) {
			names[i] = servers[id]
		}
	}
	return names
}
