package ctrltest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/contract"
)

// request is a client's request, as far as the model knows it.
type request struct {
	Kind   string // join, leave, move, query
	Groups []int  // the groups that join or leave
}

// DescribeCall returns the request as reports show it.
func (r request) DescribeCall() string {
	groups := strings.ReplaceAll(fmt.Sprint(r.Groups), " ", ",")
	switch r.Kind {
	case "join":
		return "Join(groups=" + groups + ")"
	case "leave":
		return "Leave(groups=" + groups + ")"
	case "move":
		return "Move(…)" // The model does not need its arguments.
	}
	return "Query(num=-1)"
}

// ReadOnly reports whether the request changes nothing, so that it can be ignored if it was never
// answered.
func (r request) ReadOnly() bool { return r.Kind == "query" }

// latest is the answer to a query for the latest configuration.
type latest struct {
	Num    int
	Groups string // sorted
}

func (l latest) String() string { return l.Message().String() }

// Message describes the configuration for reports.
func (l latest) Message() contract.Message {
	return contract.Say("configuration %d (groups %s)", l.Num, l.Groups)
}

// model is what clients may see: its state is the number of requests so far, and the groups.
var model = porcupine.Model{
	Init: func() any { return latest{Groups: "[]"} },
	Step: func(state, input, output any) (bool, any) {
		now, r := state.(latest), input.(request)
		if r.Kind == "query" {
			seen, answered := output.(latest)
			return !answered || seen == now, now
		}
		now.Num++
		switch r.Kind {
		case "join":
			now.Groups = setOf(append(parse(now.Groups), r.Groups...))
		case "leave":
			now.Groups = setOf(slices.DeleteFunc(parse(now.Groups),
				func(gid int) bool { return slices.Contains(r.Groups, gid) }))
		}
		return true, now
	},
}

// setOf turns gids into a set that can be compared. parse is its inverse.
func setOf(gids []int) string {
	slices.Sort(gids)
	return fmt.Sprint(gids)
}

func parse(set string) (gids []int) {
	for f := range strings.FieldsSeq(strings.Trim(set, "[]")) {
		gid, _ := strconv.Atoi(f)
		gids = append(gids, gid)
	}
	return gids
}
