package rafttest

import (
	"fmt"
	"strconv"

	"6.824/labrpc/labtest/sim"
	"6.824/raft/internal/operator"
	"6.824/raft/internal/property"
)

// This file words the clients' operations for reports.

// DescribeCall returns the operation as reports show it, such as Put("x", 7).
func (o Op) DescribeCall() string {
	if o.Put {
		return fmt.Sprintf("Put(%q, %d)", registerName(o.Key), o.Value)
	}
	return fmt.Sprintf("Get(%q)", registerName(o.Key))
}

// DescribeResult returns the value that a get has read, and "" for a put.
func (o Op) DescribeResult(output any) string {
	if o.Put {
		return ""
	}
	return fmt.Sprint(output)
}

// registerName returns a register's name in reports. A scenario's clients use x, y and z, and the
// extra clients under added faults use u, v and w.
func registerName(key int) string {
	switch {
	case 0 <= key && key < registers:
		return [registers]string{"x", "y", "z"}[key]
	case firstExtra <= key && key < firstExtra+registers:
		return [registers]string{"u", "v", "w"}[key-firstExtra]
	}
	return "key" + strconv.Itoa(key)
}

// describeOperation shows an operation of a case as the call that a Raft gets: see
// [sim.World.DescribeOperations].
func (c *Cluster) describeOperation(o sim.Operation) string {
	switch o.Op {
	case "start":
		return fmt.Sprintf("Start(%s)", property.ShortCommand(commandOf(o.Arg)))
	case "read":
		return "ReadIndex()"
	}
	return operator.DescribeRequest(o, c.Servers)
}
