package shrink

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/jsonl"
	"6.824/labrpc/labtest/sim"
)

// simplify makes faults and operations shorter and narrower, one thing at a time, and the run
// shorter.
func (s *shrinker) simplify() {
	vary(s, func(c *Case) []fault.Fault { return c.Faults }, faultVariants)
	vary(s, func(c *Case) []sim.Operation { return c.Ops }, operationVariants)
	s.sooner()
	s.shorter()
}

// vary tries the variants of each item, and then the variants of the one that still fails.
func vary[T any](s *shrinker, list func(*Case) []T, variants func(T) []T) {
	for i := 0; i < len(list(s.best)); i++ {
		for k := 0; i < len(list(s.best)); k++ {
			all := variants(list(s.best)[i])
			if k >= len(all) {
				break
			}
			if s.try(func(c *Case) bool { list(c)[i] = all[k]; return true }) {
				k = -1 // go on with its variants
			}
		}
	}
}

// longText is the length up to which a text stays as it is.
const longText = 12

// operationVariants returns o with a shorter text or one list element less in its argument.
func operationVariants(o sim.Operation) (all []sim.Operation) {
	var arg any
	d := json.NewDecoder(bytes.NewReader(o.Arg))
	d.UseNumber()
	if d.Decode(&arg) != nil {
		return nil
	}
	vary := func() {
		if text, err := jsonl.Marshal(arg); err == nil {
			o := o
			o.Arg = text
			all = append(all, o)
		}
	}
	switch value := arg.(type) {
	case string:
		if len(value) > longText {
			arg = "x"
			vary()
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			whole := value[name]
			switch old := whole.(type) {
			case string:
				if len(old) > longText {
					value[name] = "x"
					vary()
				}
			case []any:
				for i := range old {
					if len(old) > 1 {
						value[name] = without(old, i, i+1)
						vary()
					}
				}
			}
			value[name] = whole
		}
	}
	return all
}

// faultVariants returns faults that are a little weaker than f.
func faultVariants(f fault.Fault) (all []fault.Fault) {
	vary := func(change func(*fault.Fault)) {
		g := f
		change(&g)
		if g.Check() == nil {
			all = append(all, g)
		}
	}
	for _, names := range []func(*fault.Fault) *[]string{
		func(g *fault.Fault) *[]string { return &g.Nodes },
		func(g *fault.Fault) *[]string { return &g.From },
		func(g *fault.Fault) *[]string { return &g.To },
	} {
		if n := len(*names(&f)); n > 1 {
			for i := range n {
				vary(func(g *fault.Fault) { *names(g) = without(*names(g), i, i+1) })
			}
		}
	}
	if c := f.Link; c != nil {
		for _, heal := range []func(*labrpc.Conditions){
			func(c *labrpc.Conditions) { c.DropRequest = 0 },
			func(c *labrpc.Conditions) { c.DropReply = 0 },
			func(c *labrpc.Conditions) { c.Duplicate = 0 },
			func(c *labrpc.Conditions) { c.Reorder, c.ReorderBy = 0, labrpc.Dist{} },
			func(c *labrpc.Conditions) { c.Delay = labrpc.Dist{} },
			func(c *labrpc.Conditions) { c.Bandwidth, c.Queue = 0, 0 },
		} {
			if healed := *c; true {
				heal(&healed)
				if healed != *c {
					vary(func(g *fault.Fault) { g.Link = &healed })
				}
			}
		}
	}
	for _, n := range []int{1, f.N / 2, f.N - 1} {
		if n >= 1 && n < f.N && f.Kind != fault.KindRot { // no bit is simpler than another
			vary(func(g *fault.Fault) { g.N = n })
		}
	}
	if f.Mode == disk.Zeros {
		vary(func(g *fault.Fault) { g.Mode = disk.Torn })
	}
	if f.Mode == disk.Torn {
		vary(func(g *fault.Fault) { g.Mode = disk.Lose })
	}
	if f.Mode == disk.Torn || f.Mode == disk.Lose {
		vary(func(g *fault.Fault) { g.Mode = disk.Keep })
	}
	if half := (f.For / 2).Round(time.Millisecond); f.For >= 20*time.Millisecond {
		vary(func(g *fault.Fault) { g.For = half })
		vary(func(g *fault.Fault) { g.At, g.For = f.At+f.For-half, half })
	}
	return all
}

// sooner shortens quiet times, so that what follows comes sooner.
func (s *shrinker) sooner() {
	for i := 0; s.best.Played; i++ {
		times := s.best.times()
		if i >= len(times) {
			return
		}
		from := times[i]
		before := time.Duration(0)
		if i > 0 {
			before = times[i-1]
		}
		by := (from - before) / 2
		if by >= 50*time.Millisecond &&
			s.try(func(c *Case) bool { c.shift(from, -by); return true }) {
			i--
		}
	}
}

// shorter ends the run sooner, for failures that show only at the end, such as those of a history.
func (s *shrinker) shorter() {
	for _, share := range []time.Duration{2, 4, 8, 16} {
		for s.try(func(c *Case) bool {
			by := c.Until / share
			c.Until -= by
			c.Faults = slices.DeleteFunc(c.Faults,
				func(f fault.Fault) bool { return f.At > c.Until })
			c.Ops = slices.DeleteFunc(c.Ops,
				func(op sim.Operation) bool { return op.At > c.Until })
			return by >= 10*time.Millisecond && s.outcome.Violation.At > c.Until
		}) {
		}
	}
}

// times lists the instants of faults and operations.
func (c *Case) times() (all []time.Duration) {
	for _, f := range c.Faults {
		all = append(all, f.At)
	}
	for _, op := range c.Ops {
		all = append(all, op.At)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// shift moves everything from a time on. Faults that are active then end sooner.
func (c *Case) shift(from, by time.Duration) {
	for i := range c.Faults {
		switch f := &c.Faults[i]; {
		case f.At >= from:
			f.At += by
		case f.For > 0 && f.At+f.For > from:
			f.For = max(f.For+by, time.Millisecond)
		}
	}
	for i := range c.Ops {
		if c.Ops[i].At >= from {
			c.Ops[i].At += by
		}
	}
	c.Until += by
}

// tidy rounds the times of the case, if it still fails, and ends it with its failure.
func (s *shrinker) tidy() {
	for _, unit := range []time.Duration{time.Millisecond, 10 * time.Microsecond,
		time.Microsecond} {
		if s.best.Played && s.try(func(c *Case) bool { c.round(unit); return true }) {
			break
		}
	}
	s.try(func(c *Case) bool {
		c.Until = (s.outcome.Violation.At + s.spare).Round(time.Millisecond)
		return true
	})
}

// lastRuns is the real time for tidy, beyond the budget.
const lastRuns = 2 * time.Second

func (c *Case) round(unit time.Duration) {
	for i := range c.Faults {
		f := &c.Faults[i]
		f.At, f.For = f.At.Round(unit), f.For.Round(unit)
	}
	for i := range c.Ops {
		c.Ops[i].At = c.Ops[i].At.Round(unit)
	}
}
