package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/run/testbin"
)

// aimWords are the words from which a suite lets users build aimed faults.
type aimWords struct{ effects, roles, events []string }

// readAimWords asks the suite of a scenario for its words.
func readAimWords(ctx context.Context, binary testbin.Binary, scenario testbin.Scenario) (
	aimWords, error) {
	help, err := binary.FaultHelp(ctx, scenario)
	if err != nil {
		return aimWords{}, err
	}
	return parseAimWords(help)
}

// parseAimWords finds the words in the output of -lab.inject=help.
func parseAimWords(help string) (aimWords, error) {
	section := func(heading string) (words []string) {
		// A row of a table has a word, and its description after several spaces.
		table := regexp.MustCompile(heading + `.*\n(  \S+  .*\n)+`).Find([]byte(help + "\n"))
		for _, row := range regexp.MustCompile(`\n  ([^\s:]+)`).FindAllSubmatch(table, -1) {
			words = append(words, string(row[1]))
		}
		return words
	}
	words := aimWords{section("WHAT is"), section("WHOM is"), section("EVENT is")}
	if words.effects == nil || words.roles == nil {
		return words, fmt.Errorf("-lab.inject=help lists no aimed faults:\n%s", help)
	}
	return words, nil
}

// draw returns an aimed fault, whose times are scaled by unit.
func (w aimWords) draw(r *rand.Rand, unit time.Duration) string {
	pick := func(words []string) string { return words[r.IntN(len(words))] }
	someTime := func() string {
		return sim.LogUniform(r, unit/20, 10*unit).Round(time.Millisecond).String()
	}
	effect, role := pick(w.effects), pick(w.roles)
	if role == fault.RoleClient { // It takes only faults of the network.
		effect = pick([]string{"isolate", "hold", "drop", "delay"})
	}
	if effect == "cut" { // It separates servers from each other.
		isClient := func(role string) bool { return role == fault.RoleClient }
		role += "+" + pick(slices.DeleteFunc(slices.Clone(w.roles), isClient))
	}
	start := someTime()
	if w.events != nil && r.IntN(2) == 0 {
		start = pick(w.events)
	}
	times := []string{"@" + start, "@" + start + "/" + someTime(), "/" + someTime()}
	if effect != "restart" { // A restart takes no time.
		times = append(times, "@"+start+"..", "@"+start+"..+"+someTime())
	}
	return effect + "=" + role + pick(times)
}
