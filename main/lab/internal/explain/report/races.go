package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"6.824/main/internal/screen"
)

// RaceReminder returns the line to print when a user's code has passed without the race detector.
func RaceReminder(out screen.Screen) string {
	return out.Say("Data races were not looked for: add -race.")
}

// printRaceReminder warns that a passing run may have missed data races: either the race detector
// was off, or some suite did not complete a scenario designed to provoke races.
func (v *Verdict) printRaceReminder(out screen.Screen) {
	if !v.Race {
		fmt.Fprintln(out, RaceReminder(out))
		return
	}
	if suites := v.suitesWithoutRaceTest(); len(suites) > 0 {
		fmt.Fprintln(out, out.Say("Most data races show only in scenarios such as "+
			"TestDataRaces. None was completed for: %s", strings.Join(suites, ", ")))
	}
}

// suitesWithoutRaceTest returns the sorted names of the suites that did not complete any scenario
// that provokes data races.
func (v *Verdict) suitesWithoutRaceTest() []string {
	untested := map[string]bool{}
	for _, tally := range v.Tallies {
		untested[tally.Job.Scenario.Suite] = true
	}
	for _, tally := range v.Tallies {
		if tally.Job.Scenario.Races && conclusiveSeeds(tally) > 0 {
			delete(untested, tally.Job.Scenario.Suite)
		}
	}
	return slices.Sorted(maps.Keys(untested))
}
