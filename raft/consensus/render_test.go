package consensus

import (
	"fmt"
	"strconv"
	"strings"
)

// The text format of transcripts, which testdata/README.md documents.

func server(id int) string {
	if id < 0 {
		return "nobody"
	}
	return fmt.Sprintf("S%d", id+1) // as in the paper's figures
}

func entryText(index int, e Entry) string {
	s := fmt.Sprintf("%d@%d", index, e.Term)
	if e.changesMembers() {
		c, err := decodeConfiguration(e.Data)
		if err != nil {
			return s + " (" + err.Error() + ")"
		}
		return s + " (members " + configurationText(c) + ")"
	}
	if e.NoOp {
		return s + " (no-op)"
	}
	if len(e.Data) > 0 {
		s += " " + string(e.Data)
	}
	return s
}

// configurationText lists voters and, with a plus, learners. In joint consensus the old voters
// come first.
func configurationText(c Configuration) string {
	var names []string
	for _, id := range c.Voters {
		names = append(names, server(id))
	}
	for _, id := range c.Learners {
		names = append(names, "+"+server(id))
	}
	text := strings.Join(names, " ")
	if c.Old != nil {
		text = configurationText(Configuration{Members: Members{Voters: c.Old}}) + " and " + text
	}
	return text
}

func entriesText(first int, entries []Entry) string {
	if len(entries) == 0 {
		return "nothing"
	}
	list := make([]string, len(entries))
	for i, e := range entries {
		list[i] = entryText(first+i, e)
	}
	return strings.Join(list, ", ")
}

func (p packet) String() string {
	return fmt.Sprintf("%s→%s %s", server(p.from), server(p.to), messageText(p.msg, p.request))
}

func messageText(msg, request Message) string {
	switch m := msg.(type) {
	case *RequestVoteArgs:
		name, notes := "RequestVote", ""
		if m.PreVote {
			name = "RequestVote (pre-vote)"
		}
		if m.Transfer {
			notes = ", requested by the leader"
		}
		return fmt.Sprintf("%s: term %d, last %d@%d%s", name, m.Term, m.LastLogIndex,
			m.LastLogTerm, notes)
	case *RequestVoteReply:
		name, answer := "vote", "denied"
		if m.PreVote {
			name = "pre-vote"
		}
		if m.VoteGranted {
			answer = "granted"
		}
		return fmt.Sprintf("%s %s: term %d", name, answer, m.Term)
	case *AppendEntriesArgs:
		entries := entriesText(m.PrevLogIndex+1, m.Entries.List())
		if m.Offset > 0 {
			entries += fmt.Sprintf(" (from byte %d)", m.Offset)
		}
		if m.More {
			entries += "…"
		}
		s := fmt.Sprintf("AppendEntries: term %d, prev %d@%d, %s, commit %d",
			m.Term, m.PrevLogIndex, m.PrevLogTerm, entries, m.LeaderCommit)
		if m.Round > 0 {
			s += fmt.Sprintf(", round %d", m.Round)
		}
		return s
	case *AppendEntriesReply:
		return appendReplyText(m, request)
	case *InstallSnapshotArgs:
		s := fmt.Sprintf("InstallSnapshot: term %d, up to %d@%d, offset %d %q", m.Term,
			m.LastIncludedIndex, m.LastIncludedTerm, m.Offset, m.Data)
		if m.Done {
			s += ", done"
		}
		return s
	case *InstallSnapshotReply:
		switch {
		case m.Installed:
			return fmt.Sprintf("installed: term %d, up to %d", m.Term, m.LastIncludedIndex)
		case m.LastIncludedIndex == 0:
			return fmt.Sprintf("rejected: term %d", m.Term)
		}
		return fmt.Sprintf("continue: term %d, up to %d, offset %d", m.Term, m.LastIncludedIndex,
			m.Offset)
	case *TimeoutNowArgs:
		return fmt.Sprintf("TimeoutNow: term %d", m.Term)
	case *TimeoutNowReply:
		return fmt.Sprintf("TimeoutNow reply: term %d", m.Term)
	}
	return fmt.Sprintf("%#v", msg)
}

func appendReplyText(m *AppendEntriesReply, request Message) string {
	round := ""
	if m.Held {
		round = ", held"
	}
	if m.Round > 0 {
		round += fmt.Sprintf(", round %d", m.Round)
	}
	if m.Success {
		return fmt.Sprintf("success: term %d, match %d%s", m.Term, m.Match, round)
	}
	why := ""
	if args, ok := request.(*AppendEntriesArgs); ok && m.Term > args.Term {
		why = "stale term"
	} else if m.ConflictTerm > 0 {
		why = fmt.Sprintf("conflicting term %d starts at %d", m.ConflictTerm,
			m.ConflictIndex)
	} else {
		why = fmt.Sprintf("log ends before %d", m.ConflictIndex)
	}
	return fmt.Sprintf("rejected: term %d, prev %d, %s%s", m.Term, m.PrevLogIndex, why, round)
}

// consequences lists the effects of a step, except for messages.
func consequences(id int, before, after Status, out *Output) (lines []string) {
	say := func(format string, args ...any) {
		lines = append(lines, server(id)+" "+fmt.Sprintf(format, args...))
	}
	if h := out.HardState; h != nil {
		say("writes term %d, vote for %s", h.Term, server(h.VotedFor))
	}
	if s := out.Snapshot; s != nil {
		say("writes a snapshot up to %d@%d %q", s.Index, s.Term, s.Data)
	}
	if out.Changed > 0 && out.Changed <= before.LastIndex {
		say("truncates its log before %d", out.Changed)
	}
	if out.Entries.Count > 0 {
		say("writes %s", entriesText(out.First, out.Entries.List()))
	}
	if after.Role != before.Role || after.Term != before.Term {
		say("becomes %s in term %d", after.Role, after.Term)
	}
	if after.Leader != before.Leader && after.Role == Follower {
		if after.Leader == nobody {
			say("has no leader")
		} else {
			say("follows %s", server(after.Leader))
		}
	}
	for _, p := range out.Proposed {
		if p.Index == 0 {
			say("refuses the command")
		}
	}
	var applied []string
	for _, a := range oneByOne(out.Apply) {
		if a.Snapshot != nil {
			applied = append(applied, fmt.Sprintf("the snapshot up to %d %q", a.Index, a.Snapshot))
		} else {
			applied = append(applied, entryText(a.Index, a.Entry))
		}
	}
	if len(applied) > 0 {
		say("applies %s", strings.Join(applied, ", "))
	}
	for _, r := range out.Reads {
		if r.OK {
			say("answers read %d at index %d", r.ID, r.Index)
		} else {
			say("fails read %d", r.ID)
		}
	}
	for _, c := range out.MembersChanged {
		if c.Err == nil {
			say("has changed the members")
		} else {
			say("does not change the members: %v", c.Err)
		}
	}
	if t := out.Transferred; t != nil {
		if t.OK {
			say("has transferred leadership to %s", server(t.To))
		} else {
			say("gives up the transfer to %s", server(t.To))
		}
	}
	return lines
}

// statesText lists the states that each server's service has gone through since its last restart.
// The state is a number that starts at 0; commands are like +5 or *2.
func (c *cluster) statesText() string {
	var b strings.Builder
	for id, h := range c.hosts {
		state := 0
		fmt.Fprintf(&b, "%s  0", server(id))
		for _, a := range h.applied {
			if a.Snapshot != nil {
				state, _ = strconv.Atoi(string(a.Snapshot))
				fmt.Fprintf(&b, " …")
			} else {
				state = calculate(state, string(a.Data))
			}
			fmt.Fprintf(&b, " → %d", state)
		}
		b.WriteString("\n")
	}
	return b.String()
}

func calculate(state int, command string) int {
	operand, _ := strconv.Atoi(command[1:])
	switch command[0] {
	case '+':
		return state + operand
	case '-':
		return state - operand
	}
	return state * operand
}

// logsText draws all logs as in the paper's figures: the term of each entry, and a bar after the
// server's commit index. A dot is an entry that the snapshot covers.
func (c *cluster) logsText() string {
	var b strings.Builder
	last := 0
	for _, m := range c.hosts {
		last = max(last, m.disk.lastIndex())
	}
	if last > 0 {
		b.WriteString("  ")
		for i := 1; i <= last; i++ {
			fmt.Fprintf(&b, "%3d", i)
		}
		b.WriteString("\n")
	}
	for id, m := range c.hosts {
		b.WriteString(server(id))
		commit, state := 0, "down"
		if m.node != nil {
			commit, state = m.node.commitIndex, m.node.role.String()
		}
		for i := 1; i <= last; i++ {
			term := ""
			switch {
			case i <= m.disk.SnapshotIndex:
				term = "·"
			case i <= m.disk.lastIndex():
				term = strconv.Itoa(m.disk.Entries[i-m.disk.SnapshotIndex-1].Term)
			}
			bar := " "
			if commit > 0 && i == commit+1 {
				bar = "|"
			}
			fmt.Fprintf(&b, "%s%2s", bar, term)
		}
		bar := " "
		if commit > 0 && commit == last {
			bar = "|"
		}
		fmt.Fprintf(&b, "%s  %s, term %d\n", bar, state, m.disk.Term)
	}
	return b.String()
}
