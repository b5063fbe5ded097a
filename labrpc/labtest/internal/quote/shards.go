package quote

import (
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// The usual names in a sharded store.
var (
	groupPackage = regexp.MustCompile(`shard(kv|grp|$)`)
	installing   = regexp.MustCompile(`(?i)install|(insert|receive|accept|add)shard`)
	shardData    = regexp.MustCompile(`(?i)data|shard`)
	moving       = regexp.MustCompile(`^(Freeze|Install|Delete)(Shard)?$`)
)

// installed returns the write with which a process has last taken in a shard before an index, if
// it had written a key by then. A second install replaces such writes.
func (j *journal) installed(o *stalls.Owner, before int) (install step) {
	var branch, ofKey step // the last case for an install, and the last write of a key
	names := func(text string) bool {
		return installing.MatchString(text) && !snapshotName.MatchString(text)
	}
	for i := range before {
		s := j.at(i)
		switch {
		case s.none() || s.Owner != o:
		case s.decides() && strings.HasPrefix(s.Code, "case ") && names(s.Code):
			branch = s
		case !s.writes() || isBookkeeping(s.What):
		case !names(s.Func) && (branch.none() || !branch.encloses(s)):
			if strings.Contains(strings.ToLower(s.Code), "key") {
				ofKey = s
			}
		case ofKey.none() || !groupPackage.MatchString(s.Package):
		// Of the writes of one install, the best is to the field of the keys.
		case install.none() || install.index < j.round(s), s.What == ofKey.What,
			install.What != ofKey.What && !shardData.MatchString(install.Code) &&
				shardData.MatchString(s.Code):
			install = s
		}
	}
	return install
}

// install quotes a step of [journal.installed], with the decision that let it happen.
func (q *quoter) install(w step) {
	q.add(contract.Say("%s had last installed a shard", w.node()), w, q.guard(w))
}

// A move is a controller's request to a group.
type move struct {
	name, group string
	shard, num  int64
}

// move returns what a call asks for, if it is a move with the course's fields.
func (c *call) move() (m move, ok bool) {
	if !fault.IsClient(c.From) || !moving.MatchString(c.name()) {
		return m, false
	}
	args := reflect.Indirect(reflect.ValueOf(c.Body()))
	number := func(name string) (n int64, ok bool) {
		if args.Kind() != reflect.Struct {
			return 0, false
		}
		f, ok := args.Type().FieldByName(name)
		if !ok {
			return 0, false
		}
		if v, _ := args.FieldByIndexErr(f.Index); v.CanInt() {
			return v.Int(), true
		}
		return 0, false
	}
	shard, hasShard := number("Shard")
	num, hasNum := number("Num")
	return move{c.name(), path.Dir(c.To), shard, num}, hasShard && hasNum
}

// A change has the moves that controllers have sent under one configuration's number.
type change struct {
	num   int64
	moves []move
	calls []*call
	// The controller that has put something into its store since the last move that was new.
	endedBy string
}

// controllers quotes a controller if the moves show that it may be at fault: it has disagreed with
// another one about a configuration, or its change was left half done.
func (q *quoter) controllers() {
	changes, of := map[int64]*change{}, map[string]*change{} // by number, and by controller
	var latest *change
	for _, c := range q.calls {
		m, ok := c.move()
		if !ok {
			if ch := of[c.From]; ch != nil && c.name() == "Put" {
				ch.endedBy = c.From
			}
			continue
		}
		if changes[m.num] == nil {
			changes[m.num] = &change{num: m.num}
		}
		ch := changes[m.num]
		if of[c.From], ch.calls = ch, append(ch.calls, c); latest == nil || m.num > latest.num {
			latest = ch
		}
		if slices.Contains(ch.moves, m) {
			continue
		}
		if rival := ch.rival(c, m); rival != "" {
			q.add(contract.Say("%s made other moves than %s for configuration %d, after it decided",
				c.From, rival, m.num), q.toMove(ch, c.From)...)
			return
		}
		ch.moves, ch.endedBy = append(ch.moves, m), ""
	}
	if latest != nil && latest.endedBy == "" && q.Kind == contract.Liveness {
		q.abandonedChange(latest)
	}
}

// rival returns a controller that has ended a change without a move, or has sent that move to
// another group. It returns "" if there is none. c is the call with that move.
func (ch *change) rival(c *call, m move) string {
	if ch.endedBy != "" && ch.endedBy != c.From {
		return ch.endedBy
	}
	for _, o := range ch.calls {
		if other, _ := o.move(); o.From != c.From && other.name == m.name &&
			other.shard == m.shard && other.group != m.group {
			return o.From
		}
	}
	return ""
}

// abandonedChange quotes why a change that has not ended began, and why the controller that has
// started since has not completed it. It quotes nothing while a controller still tries.
func (q *quoter) abandonedChange(ch *change) {
	last := ch.calls[len(ch.calls)-1]
	if q.At-q.steps[last.delivered].At < long {
		return
	}
	q.add(contract.Say("%s left the moves for configuration %d unfinished, after it decided",
		last.From, ch.num), q.toMove(ch, last.From)...)
	q.add(contract.Say("a controller that started later decided"),
		q.last(last.delivered, q.end(),
			func(s step) bool { return s.Func == "InitController" && s.decides() }))
}

// toMove returns the last two decisions with which a controller's method began its part in a
// change.
func (j *journal) toMove(ch *change, controller string) []step {
	i := slices.IndexFunc(ch.calls,
		func(c *call) bool { return c.From == controller && !c.caller.none() })
	if i < 0 {
		return nil
	}
	c := ch.calls[i]
	decision := func(s step) bool {
		return s.Task == c.caller.Task && s.decides() &&
			(s.Func == "ChangeConfigTo" || s.Func == "InitController")
	}
	last := j.last(0, c.delivered, decision)
	before := j.last(0, last.index, decision)
	if before.none() || before.Func != last.Func || before.Line > last.Line { // of an earlier call
		return []step{last}
	}
	return []step{last, before}
}
