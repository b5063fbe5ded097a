package quote

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file quotes the fields that a check names.

// keysOf returns the keys of the fields and the functions whose names match.
func (j *journal) keysOf(names *regexp.Regexp) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(j.on)), func(key string) bool {
		name, _, state := strings.Cut(key, "#")
		return !state || !names.MatchString(name)
	})
}

// lastNamed returns the last step that fits, and is on a field or a function whose name matches.
func (j *journal) lastNamed(names *regexp.Regexp, fits func(step) bool) (last step, key string) {
	for _, k := range j.keysOf(names) {
		if s := j.lastOn(k, j.end(), fits); s.index > last.index {
			last, key = s, k
		}
	}
	return last, key
}

// withFields adds to an act the last writes to the fields that the check names. The line of the
// act becomes the one that has set the first of them, if that belongs to it, or if there is no act.
func (q *quoter) withFields(a act) act {
	a.end = cmp.Or(a.end, a.step)
	for i, names := range q.Fields {
		own := func(s step) bool { return q.concerns(s) && (a.none() || s.node() == a.node()) }
		w, key := q.lastNamed(names, func(s step) bool {
			return own(s) && (q.Sent == nil || a.none() || s.index < a.end.index) &&
				(s.writes() || (i > 0 && !s.tests() && !names.MatchString(s.Func)))
		})
		filled := first(q.since(a.step), func(s step) bool {
			return i == 0 && q.Sent != nil && s.Kind == stalls.Local &&
				strings.Contains(s.On, ".") && names.MatchString(s.What)
		})
		skipped, _ := q.lastNamed(names, func(s step) bool {
			return q.Method != "" && s.Task == a.Task && s.tests() && s.index > w.index
		})
		a.leads = append(a.leads, lead{step: skipped, far: toLocal})
		l := lead{step: w, far: i * toLocal, shown: true}
		switch {
		case i == 0 && w.At < q.Since:
			return a
		case w.none():
			continue
		case !filled.none():
			a.step, a.leads = filled, append(a.leads, lead{step: a.step, shown: true})
			if w.index > filled.index {
				l.remark = contract.Say("changes %s after the request was built", w.What)
			}
		case a.none() && w.writes() && (!w.Boot || w.Owner.Restarted):
			a.step, a.heading = w, contract.Say("%s wrote %s", w.node(), w.What)
		case i == 0 && q.Method != "" && w.Task == a.Task:
			a.step, a.leads = w, append(a.leads, lead{step: a.step, far: toField})
		}
		if now := q.last(own); now.Owner.Restarted && (w.Boot || w.Owner != now.Owner) {
			for _, l := range q.field(now, key, q.end()) {
				l.far -= toField
				a.leads = append(a.leads, l)
			}
		} else {
			a.leads = append(a.leads, l)
		}
	}
	return a
}

// overdue returns the last decisions of two functions on whether to write the first field that the
// check names.
func (q *quoter) overdue() (acts []act) {
	for len(acts) < 2 && len(q.Fields) > 0 {
		s, key := q.lastNamed(q.Fields[0], func(s step) bool {
			return s.tests() && !s.Boot && q.concerns(s) &&
				(acts == nil || !s.sameFunc(acts[0].step))
		})
		if s.none() {
			break
		}
		name, _, _ := strings.Cut(key, "#")
		acts = append(acts, act{step: s,
			heading: contract.Say("%s decided about %s", s.node(), name)})
	}
	return acts
}
