package report

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/instrument"
	"6.824/main/lab/internal/explain/reach"
)

// The lines for the code that never ran, and for the code that few seeds ran.
const neverLines, rareLines = 3, 2

// printUnreached names the largest gaps of the run.
func (v *Verdict) printUnreached(out screen.Screen) {
	var never, rare []string
	few := 0
	seeds := v.total().Done
	root := ""
	for _, g := range v.Unreached {
		if b := v.Tallies[0].Job.Binary; filepath.Dir(g.File) != b.Dir {
			root = cmp.Or(b.Code, b.Module, filepath.Dir(b.Dir)) // labs have files of one name
		}
	}
	for _, g := range v.Unreached {
		few = max(few, g.Seeds)
		if g.Seeds == 0 {
			never = append(never, nameOfGap(out, g, root))
		} else {
			rare = append(rare, nameOfGap(out, g, root))
		}
	}
	printList(out, out.Say("never ran:"), never, neverLines)
	printList(out, out.Say("ran in at most %d of %s:", few, number.Seeds(seeds)), rare, rareLines)
}

// nameOfGap returns the words for a gap, with the path of its file from root, unless that is "".
func nameOfGap(out screen.Screen, g reach.Gap, root string) string {
	file, _ := filepath.Rel(cmp.Or(root, filepath.Dir(g.File)), g.File)
	at := fmt.Sprintf("%s:%d", filepath.ToSlash(cmp.Or(file, g.File)), g.Line)
	switch g.Kind {
	case instrument.Function:
		return fmt.Sprintf("%s (%s)", g.Name, at)
	case instrument.Literal:
		return out.Say("the function at %s", at)
	case instrument.Branch:
		return out.Say("the branch at %s", at)
	case instrument.Loop:
		return out.Say("the body of the loop at %s", at)
	}
	return out.Say("the code at %s", at)
}

// printList prints a heading with as many items as fit into some lines, if there are any.
func printList(out screen.Screen, heading string, items []string, most int) {
	for n := len(items); n > 0; n-- {
		words := slices.Clone(items[:n])
		for i := range n - 1 {
			words[i] += ","
		}
		if n < len(items) {
			words[n-1] = out.Say("%s and %d more", words[n-1], len(items)-n)
		}
		lines := []string{heading}
		for _, word := range words {
			if screen.Columns(lines[len(lines)-1]+" "+word) > Width {
				lines = append(lines, " ")
			}
			lines[len(lines)-1] += " " + word
		}
		if len(lines) <= most {
			fmt.Fprintln(out, strings.Join(lines, "\n"))
			return
		}
	}
}
