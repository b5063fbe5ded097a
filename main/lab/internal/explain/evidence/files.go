package evidence

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/trace"
)

var (
	fileShared     = sign("file-continued-by-another-process")
	writtenInPlace = sign("file-never-renamed")
)

// The suite for the course's MapReduce records these when a check fails: see mr/mrtest/lab1.
var _ = []fact{
	sign("finished-file-emptied"), sign("file-written-by-two"), sign("unfinished-file-read"),
	sign("file-read-before-it-exists"), sign("file-read-after-its-removal"),
	sign("used-file-removed"), sign("file-replaced-by-a-shorter-one"), sign("unfinished-output"),
	sign("late-report"), sign("worker-left-early"), sign("reduce-before-the-maps-end"),
	sign("file-never-mapped"), sign("key-never-reduced"), sign("values-lost"),
	sign("values-repeated"), sign("result-in-no-file"), sign("standstill-after-a-failure"),
}

// finalName matches the course's names for intermediate and output files, but no temporary name.
var finalName = regexp.MustCompile(`^mr-(out|\d+)-\d{1,3}$`)

// files examines how the workers of a MapReduce write. It does nothing if the suite has recorded
// findings, which are more precise.
func (r *run) files() {
	if r.Header.Suite != "mr" || len(r.found) > 0 {
		return
	}
	open, renamed := map[string]int{}, map[bool]bool{} // by name; by whether they are outputs
	isOutput := func(name string) bool { return strings.Contains(name, "mr-out") }
	for i, e := range r.Events {
		switch n, names := r.byName[e.Node], strings.Fields(e.Text); {
		case !strings.Contains(e.Node, "worker") || n == nil:
		case e.Kind == trace.KindReplace && len(names) == 2:
			renamed[isOutput(names[0])] = true
			delete(open, names[0])
			delete(open, names[1])
		case e.Kind == trace.KindReplace: // it has removed or emptied a file
			maps.DeleteFunc(open, func(_ string, at int) bool { return r.at(at) < e.At })
		case e.Kind == trace.KindAppend:
			if at, ok := open[e.Text]; ok &&
				(r.Events[at].Node != e.Node || n.life(at) != n.life(i)) {
				r.note(fileShared, i, "%s appended to %s, to which another process had written", n,
					e.Text)
			}
			open[e.Text] = i
		}
	}
	for _, name := range slices.Sorted(maps.Keys(open)) {
		if finalName.MatchString(name) && !renamed[isOutput(name)] {
			r.note(writtenInPlace, r.end(), "%s was written under its final name", name)
		}
	}
}
