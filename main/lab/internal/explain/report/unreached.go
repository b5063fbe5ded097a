package report

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/instrument"
	"6.824/main/lab/internal/explain/reach"
)

// Maximum lengths, in lines, of the two lists of coverage gaps.
const (
	maxNeverRunLines  = 3
	maxRarelyRunLines = 2
)

// printUnreached lists the largest blocks of the user's code that no seed executed, and the
// largest blocks that only a few seeds executed.
func (v *Verdict) printUnreached(out screen.Screen) {
	root := v.unreachedRoot()

	var neverRun, rarelyRun []string
	maxSeeds := 0
	for _, gap := range v.Unreached {
		maxSeeds = max(maxSeeds, gap.Seeds)
		if gap.Seeds == 0 {
			neverRun = append(neverRun, describeGap(out, gap, root))
		} else {
			rarelyRun = append(rarelyRun, describeGap(out, gap, root))
		}
	}

	printList(out, out.Say("never ran:"), neverRun, maxNeverRunLines)
	heading := out.Say("ran in at most %d of %s:", maxSeeds, number.Seeds(v.totals().Done))
	printList(out, heading, rarelyRun, maxRarelyRunLines)
}

// unreachedRoot returns the directory that the printed paths are relative to. It returns "" if all
// gaps are in the tested package, so that base names are enough. With gaps in several packages, a
// base name such as server.go would be ambiguous.
func (v *Verdict) unreachedRoot() string {
	for _, gap := range v.Unreached {
		binary := v.Tallies[0].Job.Binary
		if filepath.Dir(gap.File) != binary.Dir {
			return cmp.Or(binary.CodeDir, binary.ModuleDir, filepath.Dir(binary.Dir))
		}
	}
	return ""
}

// describeGap returns a text such as "the branch at raft.go:42". The path is relative to root, or
// is a base name if root is "".
func describeGap(out screen.Screen, gap reach.Gap, root string) string {
	if root == "" {
		root = filepath.Dir(gap.File)
	}
	file, err := filepath.Rel(root, gap.File)
	if err != nil {
		file = gap.File
	}

	position := fmt.Sprintf("%s:%d", filepath.ToSlash(file), gap.Line)
	switch gap.Kind {
	case instrument.Function:
		return fmt.Sprintf("%s (%s)", gap.Name, position)
	case instrument.Literal:
		return out.Say("the function at %s", position)
	case instrument.Branch:
		return out.Say("the branch at %s", position)
	case instrument.Loop:
		return out.Say("the body of the loop at %s", position)
	}
	return out.Say("the code at %s", position)
}

// printList prints a heading and as many items as fit in maxLines lines, in the form "heading: a,
// b and 3 more". It prints nothing if there are no items.
func printList(out screen.Screen, heading string, items []string, maxLines int) {
	for count := len(items); count > 0; count-- {
		lines := formatList(out, heading, items[:count], len(items)-count, WidthOf(out))
		if len(lines) <= maxLines {
			fmt.Fprintln(out, strings.Join(lines, "\n"))
			return
		}
	}
}

// formatList lays out a heading, the items, and the number of omitted items. It breaks lines only
// between items.
func formatList(out screen.Screen, heading string, items []string, omitted, width int) []string {
	var lines []string
	line := heading
	for i, item := range items {
		if i < len(items)-1 {
			item += ","
		} else if omitted > 0 {
			item = out.Say("%s and %d more", item, omitted)
		}

		if screen.Columns(line+" "+item) > width {
			lines = append(lines, line)
			line = " " // Together with the separator below, this indents by two spaces.
		}
		line += " " + item
	}
	return append(lines, line)
}
