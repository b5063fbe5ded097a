package report

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// printTable prints a row for each scenario that has run, except those of [Verdict.Labs].
func (v *Verdict) printTable(out screen.Screen) {
	t := table.New(
		table.Column{Head: out.Say("scenario"), Gives: 20},
		table.Column{Head: out.Say("verdict")},
		table.Column{Head: out.Say("seeds"), Right: true},
		table.Column{Head: out.Say("failed"), Right: true},
		table.Column{Head: out.Say("virtual"), Right: true, Spare: true},
		table.Column{Head: out.Say("wall"), Right: true, Spare: true},
		table.Column{Head: out.Say("seeds/s"), Right: true, Spare: true},
		table.Column{Head: out.Say("messages"), Right: true, Spare: true},
		table.Column{Head: out.Say("lost"), Right: true, Spare: true},
		table.Column{Head: out.Say("faults"), Right: true, Spare: true})
	suite := ""
	notRun := v.notRun()
	for _, tally := range v.Tallies {
		if slices.Contains(notRun, tally) ||
			slices.ContainsFunc(v.Labs, func(l Lab) bool { return l.Has(tally) }) {
			continue
		}
		sc := tally.Job.Scenario
		heading := sc.Suite
		if v.guided { // a scenario has a row for each part that it tests
			heading += testbin.WithoutFlag(tally.Job.Binary.Without)
		}
		if heading != suite {
			suite = heading
			t.Row(table.Cell{Text: suite, Style: screen.Bold})
		}
		seeds := number.Count(tally.Done)
		if tally.Done < tally.Job.Seeds {
			seeds += "/" + number.Count(tally.Job.Seeds)
		}
		t.Row("  "+sc.Name, VerdictOn(out, tally), seeds, number.Count(tally.Failed),
			number.Seconds(tally.Virtual), number.Seconds(tally.Wall), number.Rate(tally.Rate()),
			number.Count(tally.Messages), number.Count(tally.Lost), number.Count(tally.Faults))
	}
	if suite != "" {
		t.Print(out)
	}
}

// VerdictOn returns the verdict on one scenario.
func VerdictOn(out screen.Screen, t *runner.Tally) table.Cell {
	switch {
	case t.Failed > 0:
		return table.Cell{Text: out.Say("FAIL"), Style: screen.Bad}
	case t.Vacuous() != "":
		return table.Cell{Text: out.Say("VACUOUS"), Style: screen.Bad}
	case t.Job.Seeds == 0: // more shares than seeds
		return table.Cell{Text: out.Say("other share"), Style: screen.Faint}
	case t.Done == 0:
		return table.Cell{Text: out.Say("not run"), Style: screen.Faint}
	case t.Cut:
		return table.Cell{Text: out.Say("cut short"), Style: screen.Faint}
	case t.Untried == t.Done, !contract.NothingDone(t.Happened).IsZero():
		return table.Cell{Text: out.Say("not tried"), Style: screen.Faint}
	case t.Done < t.Job.Seeds:
		return table.Cell{Text: out.Say("ok so far")}
	case len(t.Missed()) > 0, t.Happened[contract.Idle] > 0,
		!contract.SetAside(t.Happened).IsZero():
		return table.Cell{Text: out.Say("in part")}
	}
	return table.Cell{Text: out.Say("ok"), Style: screen.Good}
}
