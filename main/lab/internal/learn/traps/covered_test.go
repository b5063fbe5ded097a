package traps

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// admission is what the text must say of a claim that is uncaught.
const admission = "tests can't catch"

// Each trap and each sentence of a contract has a patch of one line, or a reason why it has none.
func TestCovered(t *testing.T) {
	for _, lab := range labs() {
		t.Run(lab, func(t *testing.T) {
			l := readList(t, lab)
			for _, err := range problems(readAssignment(t, lab), l, readSolution(t, l.solution)) {
				t.Errorf("%s: %v", listFile(lab), err)
			}
		})
	}
}

// problems returns where a list does not fit its assignment or its solution.
func problems(a *assignment, l *list, s *solution) (all []error) {
	listed := map[claim]bool{}
	for _, e := range l.entries {
		errs := []error{checkForm(e)}
		for _, c := range e.claims {
			listed[c], errs = true, append(errs, checkClaim(a, e, c))
		}
		if e.hasPatch() {
			_, _, err := s.apply(e)
			errs = append(errs, err, checkStep(a, e))
		}
		if err := errors.Join(errs...); err != nil {
			all = append(all, fmt.Errorf("line %d: %w", e.line, err))
		}
	}
	for _, c := range a.claims {
		if !listed[c] {
			all = append(all, fmt.Errorf("part %s lacks an entry for\n> %s", c.part, c.text))
		}
	}
	return all
}

func checkForm(e *entry) error {
	answers := 0
	for _, key := range []string{"mutant", "-", "no rule", "uncaught"} {
		if e.fields[key] != "" {
			answers++
		}
	}
	if answers != 1 || e.has("-") != e.has("+") {
		return errors.New("an entry needs one of: mutant, - and +, no rule, uncaught")
	}
	return nil
}

func checkClaim(a *assignment, e *entry, c claim) error {
	text, isTrap := a.traps[c]
	switch {
	case !slices.Contains(a.claims, c):
		return fmt.Errorf("part %s no longer says %q", c.part, c.text)
	case isTrap && e.has("no rule"):
		return errors.New("a trap needs a patch, or is uncaught")
	case isTrap && e.has("uncaught") != strings.Contains(text, admission):
		return fmt.Errorf("a trap says that the %s it if, and only if, it is uncaught", admission)
	case e.has("uncaught") && !strings.Contains(a.blocks[c], admission) && !isTrap:
		return fmt.Errorf("the text beside %q must say that the %s a breach", c.text, admission)
	}
	return nil
}

// checkStep checks that an entry's step states a rule, and comes no later than the entry's part.
func checkStep(a *assignment, e *entry) error {
	at, words := e.step()
	switch text, ok := a.steps[at]; {
	case !ok:
		return fmt.Errorf(`a patch needs step: PART NUMBER "WORDS", not %q`, e.fields["step"])
	case !strings.Contains(text, words):
		return fmt.Errorf("%v does not say %q", at, words)
	case slices.Index(a.parts, at.part) > slices.Index(a.parts, e.claims[0].part):
		return fmt.Errorf("%v is too late for a rule of part %s", at, e.claims[0].part)
	}
	return nil
}

const (
	exampleText = `## Part A: Counting

### The contract

The tests call ` + "`c.Add(1). Get()`" + `. It takes 0.5 s.

| call | result |
|---|---|
| Get | the sum. No more. |

- A count never
  shrinks. It begins at 0. The tests can't catch that.

### Steps

#### Step 1: Add

Add to the count.

### Traps

<details>
<summary>It subtracts</summary>

The count shrinks.

</details>

## Part B: More

### Steps

#### Step 1: Add again
`
	exampleList = `part: A

> The tests call ` + "`c.Add(1). Get()`" + `.
> It takes 0.5 s.
> The tests can't catch that.
> | Get | the sum. No more. |
no rule: it describes the tests

> It begins at 0.
uncaught: no test reads the count

> A count never
  shrinks.
> trap: It subtracts (d5b72d)
step: A 1 "Add to the count"
in: C.Add
- c.n += n
+ c.n -= n
`
	exampleCode = "package c\n\nfunc (c *C) Add(n int) { c.n += n }\n\n" +
		"func Add(n int) { c.n += n }\n"
)

func TestChangesNeedAnEntry(t *testing.T) {
	s := &solution{files: map[string]string{"c.go": exampleCode}}
	check := func(old, fresh string) error {
		l, err := parseList(strings.Replace(exampleList, old, fresh, 1))
		require.NoError(t, err)
		return errors.Join(
			problems(parseAssignment(strings.Replace(exampleText, old, fresh, 1)), l, s)...)
	}
	require.NoError(t, check("", ""))
	for _, c := range []struct{ old, fresh, want string }{
		{"0.5 s.\n\n", "0.5 s. It waits.\n\n", "lacks an entry for\n> It waits."},
		{"|---|\n", "|---|\n| Set | nothing |\n", "lacks an entry for\n> | Set | nothing |"},
		{"- A count never", "- A count always", `no longer says "A count never shrinks."`},
		{"The count shrinks.", "The count grows.", "lacks an entry for\n> trap: It subtracts"},
		{"no rule: it describes the tests", "no rule:", "an entry needs one of"},
		{"step: A 1 \"Add to the count\"\nin: C.Add\n- c.n += n\n+ c.n -= n", "uncaught: hard",
			admission},
		{"The tests can't catch that.", "Mind that.", `beside "It begins at 0." must say`},
		{`A 1 "Add to the count"`, `B 1 "Add again"`, "too late"},
		{`"Add to the count"`, `"Subtract"`, "does not say"},
		{"in: C.Add", "in: Add", "must occur once, not 2 times"},
		{"+ c.n -= n", "+ c.n += n", "must change one line, not 0"},
	} {
		require.ErrorContains(t, check(c.old, c.fresh), c.want)
	}
}

func TestLongerMutantsAreRefused(t *testing.T) {
	s := readSolution(t, readList(t, "kvsrv").solution)
	_, _, err := s.apply(&entry{fields: map[string]string{"mutant": "put-without-the-mutex"}})
	require.ErrorContains(t, err, "must change one line, not 2")
}
