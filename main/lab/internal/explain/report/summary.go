package report

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// summary returns the result in one line.
func (v *Verdict) summary(out screen.Screen) string {
	all := v.total()
	if v.Interrupted && all.Done == 0 {
		return out.Say("interrupted before the first seed ended")
	}
	facts := append([]contract.Message{v.counts(all)}, v.Incomplete()...)
	if v.Changes.Relapses != nil && !v.Failed() {
		facts[0] = contract.Say("%s pass, but a saved case or a further seed fails", facts[0])
	}
	switch v.Processes {
	case ProcessesPass:
		facts = append(facts, contract.Say("mr passes as real processes"))
	case ProcessesFail:
		facts = append(facts, contract.Say("mr fails as real processes"))
	}
	return out.Say("%s: %s", v.word(out, all),
		contract.Join("; ", append(facts, v.times(all))...))
}

// word returns the beginning of the summary: the verdict, and why it is not about all seeds.
func (v *Verdict) word(out screen.Screen, all runner.Sums) contract.Message {
	word := out.Paint(screen.Good, out.Say("ok"))
	switch {
	case v.red():
		word = fail(out)
	case all.Done > 0 && all.Untried == all.Done, !contract.NothingDone(all.Happened).IsZero():
		word = out.Say("no verdict")
	case v.Incomplete() != nil:
		word = out.Say("incomplete")
	}
	switch {
	case slices.ContainsFunc(v.Tallies, func(t *runner.Tally) bool { return t.Overtime }):
		return contract.Say("%s, stopped to save time (-failures 0 goes on)", word)
	case v.Hung:
		return contract.Say("%s, stopped since seeds hang (-failures 0 goes on)", word)
	case v.Stopped:
		return contract.Say("%s, stopped by -failfast", word)
	case v.Partial:
		return contract.Say("%s so far", word)
	case v.Interrupted:
		return contract.Say("%s so far, interrupted", word)
	}
	return contract.Verbatim(word)
}

// scenarios counts the scenarios by their results. Each part that a scenario tests has a tally of
// it, and the worst one counts.
func (v *Verdict) scenarios() (passed, open, red int) {
	const isOpen, isRed = 1, 2
	worst := map[testbin.Scenario]int{}
	for _, t := range v.Tallies {
		state := 0
		if t.Red() {
			state = isRed
		} else if !t.OK() || t.Done == t.Untried {
			state = isOpen
		}
		worst[t.Job.Scenario] = max(worst[t.Job.Scenario], state)
	}
	var count [isRed + 1]int
	for _, state := range worst {
		count[state]++
	}
	return count[0], count[isOpen], count[isRed]
}

// counts says how many seeds and scenarios have run, and how many of them have failed.
func (v *Verdict) counts(all runner.Sums) contract.Message {
	passed, open, red := v.scenarios()
	scenarios := number.Scenarios(passed + open + red)
	if red > 0 {
		return contract.Say("%s of %s failed, in %d of %s", number.Count(all.Failed),
			number.Seeds(all.Done), red, scenarios)
	}
	// The verbs tell this key from another "of".
	m := contract.Say("%v of %v", number.Seeds(all.Done-all.Untried), scenarios)
	if all.Untried > 0 {
		m = contract.Say("%s, and %s not tried", m, number.Count(all.Untried))
	}
	if _, untested := SplitSkipped(v.Skipped); untested != nil {
		m = contract.Say("%s, and %s not run", m, number.Scenarios(len(untested)))
	}
	if v.Incomplete() != nil {
		m = contract.Say("no failure in %s", m)
	}
	return m
}

// times says how long the seeds took.
func (v *Verdict) times(all runner.Sums) contract.Message {
	var with contract.Message
	if v.Race {
		with = contract.Say(" with -race")
	}
	switch virtual, s := number.Seconds(all.Virtual), v.Took.Seconds(); {
	case v.Took == 0:
		return contract.Say("%s of virtual time in %s of one core%s", virtual,
			number.Seconds(all.Wall), with)
	case v.Failed() && v.Short:
		return contract.Say("the seeds took %s%s", number.Seconds(v.Took), with)
	default:
		return contract.Say("%s of virtual time in %s%s (%s seeds/s, %s virtual s/s)", virtual,
			number.Seconds(v.Took), with, number.Rate(float64(all.Done)/s),
			number.Rate(all.Virtual.Seconds()/s))
	}
}

// reduced says how many scenarios have done without a part. It is empty if none has.
func reduced(tallies []*runner.Tally) (m contract.Message) {
	n := 0
	missed := map[contract.Part]bool{}
	for _, t := range tallies {
		for _, part := range t.Missed() {
			missed[part] = true
		}
		n += min(1, len(t.Missed()))
	}
	inWords := map[contract.Part]contract.Message{contract.Log: contract.Say("log"),
		contract.Persistence: contract.Say("persistence"),
		contract.Snapshots:   contract.Say("snapshots")}
	var names []contract.Message
	for _, part := range contract.Parts() {
		if missed[part] {
			names = append(names, inWords[part])
		}
	}
	if n == 0 {
		return m
	}
	return contract.Say("%s ran without %s", number.Scenarios(n), contract.Join(", ", names...))
}
