package labtest

import (
	"cmp"
	"fmt"
	"go/token"
	"maps"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/words"
)

// Targets lists what a user can aim the faults of -lab.inject at, as in crash=worker@map. The
// list is printed by -lab.inject=help, and other words are refused. The roles and the event of
// package fault, such as [fault.RoleAny], need no entry.
type Targets struct {
	// Machines has the names that the machines of any scenario have. If it is nil, a wrong name is
	// noticed only during the run.
	Machines []string
	// Roles describes the roles that the scenarios add with [sim.World.AddRole], by name.
	Roles map[string]string
	// Events describes the events that the scenarios report with [sim.World.Signal], by name.
	Events map[string]string
}

// allTargets returns s.Targets, with the roles and the event that need no entry.
func (s *Suite) allTargets() Targets {
	roles := map[string]string{
		fault.RoleAny:      "one server",
		fault.RoleMinority: "just under half of a group of servers",
		fault.RoleMajority: "just over half of a group of servers",
		fault.RoleClient:   "one client of a service; also by name, as in client/0",
	}
	events := map[string]string{}
	if s.HasLeaders {
		roles[fault.RoleLeader] = "the server that leads then"
		roles[fault.RoleFollower] = "another server of a leader's group"
		events[fault.EventElection] = "another server has just become leader"
	}
	maps.Copy(roles, s.Targets.Roles)
	maps.Copy(events, s.Targets.Events)
	return Targets{Machines: s.Targets.Machines, Roles: roles, Events: events}
}

// help returns the lines of -lab.inject=help that list the targets.
func (t Targets) help() string {
	var text strings.Builder
	list := func(docs map[string]string) {
		for _, name := range slices.Sorted(maps.Keys(docs)) {
			fmt.Fprintf(&text, "\n  %-18s %s", name, docs[name])
		}
	}
	text.WriteString("  WHOM is a role, or a machine's name, which may end in *:")
	list(t.Roles)
	if t.Machines != nil {
		text.WriteString("\n  " + abridgeNames(t.Machines))
	}
	if len(t.Events) > 0 {
		text.WriteString("\n  EVENT is one of:")
		list(t.Events)
	}
	return text.String()
}

// abridgeNames lists names. It replaces each series of numbered names by its ends, as in
// "kv/0 to kv/4", and leaves out the middle of a long list.
func abridgeNames(names []string) string {
	stem := func(name string) string { return strings.TrimRight(name, "0123456789") }
	var series []string
	first := ""
	for _, name := range names {
		if first != "" && stem(name) == stem(first) {
			series[len(series)-1] = first + " to " + name
			continue
		}
		first = name
		series = append(series, name)
	}
	const most, head = 10, 3
	if len(series) > most {
		series = slices.Replace(series, head, len(series)-1, "…")
	}
	return strings.Join(series, ", ")
}

// mistakeIn says which word of an aim is no target, or returns "".
func (t Targets) mistakeIn(aim fault.Aim) string {
	events := slices.Sorted(maps.Keys(t.Events))
	if aim.On != "" && !aim.IsOnRPC() && !slices.Contains(events, aim.On) {
		return describeUnknown("event", aim.On, events)
	}
	for _, whom := range aim.Whoms() {
		if mistake := t.mistakeInVictim(whom, &aim.Fault); mistake != "" {
			return mistake
		}
	}
	return ""
}

// mistakeInVictim says why whom is no role or name that can get f, or returns "".
func (t Targets) mistakeInVictim(whom string, f *fault.Fault) string {
	roles := slices.Sorted(maps.Keys(t.Roles))
	if t.hasMachine(whom) {
		return ""
	}
	if whom == "clients" {
		return "it has no role clients. Write client for one of them, or client* for all"
	}
	if fault.IsClient(whom) && !f.AffectsMessages() {
		return "a client takes only faults of the network, such as isolate"
	}
	if slices.Contains(roles, whom) || fault.IsClient(whom) {
		return ""
	}
	isLeadership := whom == fault.RoleLeader || whom == fault.RoleFollower
	mayBeName := t.Machines == nil && !isLeadership && words.Near(whom, roles) == nil
	if mayBeName {
		return ""
	}
	role, number, _ := strings.Cut(whom, "/")
	switch {
	case t.hasMachine(whom + "/*"):
		return fmt.Sprintf("it has no machine %q; did you mean %[1]s/*?", whom)
	case slices.Contains(roles, role):
		return fmt.Sprintf("a role has no number. For a period, write %ss; its machines are %s",
			role+"/"+number, cmp.Or(abridgeNames(t.Machines), "not listed"))
	case token.IsExported(whom):
		return fmt.Sprintf("it has no machine %q; for an RPC, write *.%[1]s", whom)
	case number != "" && t.Machines != nil:
		return t.describeUnknownMachine(whom)
	}
	return describeUnknown("role or machine", whom, slices.Concat(roles, t.Machines))
}

// unknownNameIn says which name in a fault of the user's file is no machine, or returns "".
func (t Targets) unknownNameIn(f fault.Fault) string {
	for _, name := range f.Names() {
		if _, isRole := t.Roles[name]; isRole {
			return fmt.Sprintf("JSON takes no roles; write a line such as crash=%s@2s", name)
		}
		if t.Machines != nil && !fault.IsClient(name) && !t.hasMachine(name) {
			return t.describeUnknownMachine(name)
		}
	}
	return ""
}

// unknownNumberedNameIn is unknownNameIn for a fault of a scenario. That may also name a helper of
// the scenario, such as a liar, but those have no numbers.
func (t Targets) unknownNumberedNameIn(f fault.Fault) string {
	isNumbered := regexp.MustCompile(`/\d+$`).MatchString
	for _, name := range f.Names() {
		if t.Machines != nil && isNumbered(name) && !fault.IsClient(name) && !t.hasMachine(name) {
			return t.describeUnknownMachine(name)
		}
	}
	return ""
}

// describeUnknownMachine says that there is no machine of a name. It suggests a similar name, or
// else one with the same number, and lists all.
func (t Targets) describeUnknownMachine(name string) string {
	near := words.Near(name, t.Machines)
	if _, number, found := strings.CutLast(name, "/"); found {
		for _, machine := range t.Machines {
			if strings.HasSuffix(machine, "/"+number) {
				near = append(near, machine)
			}
		}
	}
	unknown := fmt.Sprintf("it has no machine %q, only %s", name, abridgeNames(t.Machines))
	if near == nil {
		return unknown
	}
	return fmt.Sprintf("%s; did you mean %s?", unknown, near[0])
}

// hasMachine reports whether a name, which may end in *, matches one of t.Machines.
func (t Targets) hasMachine(name string) bool {
	return slices.ContainsFunc(t.Machines, func(m string) bool { return fault.Matches(name, m) })
}

// describeUnknown says that word is not among the known ones, and names one that is near.
func describeUnknown(what, word string, known []string) string {
	unknown := fmt.Sprintf("it has no %s %q", what, word)
	if near := words.Near(word, known); near != nil {
		return fmt.Sprintf("%s; did you mean %s?", unknown, near[0])
	}
	return unknown + "; the value help lists all that it has"
}
