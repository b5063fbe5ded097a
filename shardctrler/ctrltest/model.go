package ctrltest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"
)

// request is a client's request, as far as the model knows it.
type request struct {
	Kind   string // join, leave, move, query
	Groups []int  // the groups that join or leave
}

func (r request) String() string { return fmt.Sprintf("%s %v", r.Kind, r.Groups) }

// ReadOnly reports whether the request changes nothing, so that it can be ignored if it was never
// answered.
func (r request) ReadOnly() bool { return r.Kind == "query" }

// latest is the answer to a query for the latest configuration.
type latest struct {
	Num    int
	Groups string // sorted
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
	DescribeOperation: func(input, output any) string {
		return fmt.Sprintf("%v → %v", input, output)
	},
}

// setOf turns gids into a set that can be compared. parse is its inverse.
func setOf(gids []int) string {
	slices.Sort(gids)
	return fmt.Sprint(gids)
}

func parse(set string) (gids []int) {
	for _, f := range strings.Fields(strings.Trim(set, "[]")) {
		gid, _ := strconv.Atoi(f)
		gids = append(gids, gid)
	}
	return gids
}
