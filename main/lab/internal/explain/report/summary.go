package report

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// summary returns the result of the run in one line, such as "FAIL: 4 of 20 seeds failed, in 1 of
// 2 scenarios".
func (v *Verdict) summary(out screen.Screen) string {
	totals := v.totals()
	if v.Interrupted && totals.Done == 0 {
		return out.Say("interrupted before the first seed ended")
	}

	counts := v.describeCounts(totals)
	// A relapse is an earlier failure that recurred in a recheck after all planned seeds passed.
	if v.Changes.Relapses != nil && !v.Failed() {
		counts = contract.Say("%s pass, but a saved case or a further seed fails", counts)
	}

	clauses := append([]contract.Message{counts}, v.Omissions()...)
	switch v.Processes {
	case ProcessesPass:
		clauses = append(clauses, contract.Say("mr passes as real processes"))
	case ProcessesFail:
		clauses = append(clauses, contract.Say("mr fails as real processes"))
	}
	if !v.isOneScreen() {
		clauses = append(clauses, v.describeTimes(totals))
	}

	status := v.withStopReason(v.status(out, totals))
	return out.Say("%s: %s", status, contract.Join("; ", clauses...))
}

// status returns the first words of the summary, such as "ok" or "FAIL".
func (v *Verdict) status(out screen.Screen, totals runner.Sums) string {
	// NothingDone returns a warning if the faults added by -inject prevented all work.
	faultsBlockedAllWork := !contract.NothingDone(totals.Counters).IsZero()
	switch {
	case v.hasAnyFailure():
		return failLabel(out)
	case allInconclusive(totals) || faultsBlockedAllWork:
		return out.Say("no verdict")
	case v.Omissions() != nil:
		return out.Say("incomplete")
	default:
		return out.Paint(screen.Good, out.Say("ok"))
	}
}

// withStopReason returns status, followed by the reason if the run ended early.
func (v *Verdict) withStopReason(status string) contract.Message {
	switch {
	case slices.ContainsFunc(v.Tallies, func(t *runner.Tally) bool { return t.OverBudget }):
		return contract.Say("%s, stopped to save time (-failures 0 goes on)", status)
	case v.StoppedByHangs:
		return contract.Say("%s, stopped since seeds hang (-failures 0 goes on)", status)
	case v.StoppedByFailFast:
		return contract.Say("%s, stopped by -failfast", status)
	case v.Partial:
		return contract.Say("%s so far", status)
	case v.Interrupted:
		return contract.Say("%s so far, interrupted", status)
	}
	return contract.Verbatim(status)
}

// describeCounts says how many seeds and scenarios ran, and how many failed.
func (v *Verdict) describeCounts(totals runner.Sums) contract.Message {
	counts := v.countScenarios()
	failed := counts[outcomeFailed]
	scenarios := number.Scenarios(counts[outcomePassed] + counts[outcomeUndecided] + failed)
	if failed > 0 {
		return contract.Say("%s of %s failed, in %d of %s", number.Count(totals.Failed),
			number.Seeds(totals.Done), failed, scenarios)
	}

	// Translations are keyed by format string. Using %v rather than %s keeps this format distinct
	// from other "X of Y" formats, which are translated differently.
	text := contract.Say("%v of %v", number.Seeds(totals.Done-totals.VacuousSeeds), scenarios)
	if totals.VacuousSeeds > 0 {
		text = contract.Say("%s, and %s not tried", text, number.Count(totals.VacuousSeeds))
	}
	if missing := MissingTests(v.Skipped); len(missing) > 0 {
		text = contract.Say("%s, and %s not run", text, number.Scenarios(len(missing)))
	}
	if v.Omissions() != nil {
		text = contract.Say("no failure in %s", text)
	}
	return text
}

// describeTimes says how long the seeds took, in simulated and in real time.
func (v *Verdict) describeTimes(totals runner.Sums) contract.Message {
	var raceSuffix contract.Message
	if v.Race {
		raceSuffix = contract.Say(" with -race")
	}

	virtual := number.Seconds(totals.Virtual)
	// Elapsed is 0 for merged or resumed runs. Report the sum of the seeds' times instead.
	if v.Elapsed == 0 {
		return contract.Say("%s of virtual time in %s of one core%s",
			virtual, number.Seconds(totals.Wall), raceSuffix)
	}

	seedRate := number.Rate(float64(totals.Done) / v.Elapsed.Seconds())
	speedup := number.Rate(totals.Virtual.Seconds() / v.Elapsed.Seconds())
	return contract.Say("%s of virtual time in %s%s (%s seeds/s, %s virtual s/s)",
		virtual, number.Seconds(v.Elapsed), raceSuffix, seedRate, speedup)
}
