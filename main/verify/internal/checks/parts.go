package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// split divides a step whose command ends in a call of make that runs tests. Each pattern, as for
// go test -run, selects the tests of one part. A last part has all others, so none is left out.
// CI plans an equal share of the step's time for each part. So choose parts of about equal length,
// and count the compiling and the setup once for each.
func (s step) split(patterns ...string) step {
	s.parts = patterns
	return s
}

// inParts returns the steps with NAME-1, NAME-2 and so on in place of each one that is split.
func inParts(steps []step) (all []step) {
	for _, s := range steps {
		if s.parts == nil {
			all = append(all, s)
			continue
		}
		command, flags, _ := strings.Cut(s.command, " TESTFLAGS=")
		for i := range len(s.parts) + 1 {
			choice := "-skip='" + strings.Join(s.parts, "|") + "'"
			if i < len(s.parts) {
				choice = "-run='" + s.parts[i] + "'"
			}
			part := s
			part.name = fmt.Sprintf("%s-%d", s.name, i+1)
			part.command = fmt.Sprintf(`%s TESTFLAGS="%s"`, command,
				strings.TrimSpace(flags+" "+choice))
			part.takes = s.takes / time.Duration(len(s.parts)+1)
			all = append(all, part)
		}
	}
	return all
}

// named returns the steps with the given names; no names means all. A name that no step has stands
// for all steps that begin with it and a hyphen, such as the parts of a step.
func named(steps []step, names []string) (chosen []step, err error) {
	if len(names) == 0 {
		return steps, nil
	}
	var known []string
	for _, s := range steps {
		known = append(known, s.name)
	}
	for _, name := range names {
		before := len(chosen)
		for _, s := range steps {
			if s.name == name ||
				!slices.Contains(known, name) && strings.HasPrefix(s.name, name+"-") {
				chosen = append(chosen, s)
			}
		}
		if len(chosen) == before {
			return nil, fmt.Errorf("unknown step %q; known: %s", name, strings.Join(known, ", "))
		}
	}
	return chosen, nil
}
