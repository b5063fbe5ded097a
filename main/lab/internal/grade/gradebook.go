package grade

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/grade/handin"
)

// Ungraded is an entry of a class's folder that has no report.
type Ungraded struct {
	Name string `json:"name"`
	Why  string `json:"why"`
}

// A Gradebook accounts for every entry of a class's folder.
type Gradebook struct {
	Reports []*Report
	Missing []Ungraded // submissions that lab could not grade, or has not yet
	Ignored []Ungraded // entries that are no submissions
	// Senders says who has sent each submission in an export of Canvas or Moodle.
	Senders map[string]handin.Sender

	// With a roster, Authors says whose each submission is, and Absent has the other students.
	Authors map[string]Author
	Absent  []Author
}

// An Author is a student on a roster, or the students of a group.
type Author struct {
	ID, Name string
	Remark   string
	Unknown  bool // the roster does not tell whose the submission is; Remark says why
}

// Submissions returns the names of all submissions, sorted.
func (b Gradebook) Submissions() (names []string) {
	for _, r := range b.Reports {
		names = append(names, r.Submission)
	}
	for _, m := range b.Missing {
		names = append(names, m.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// AuthorOf returns whose a submission is: by the roster if there is one, else by the export.
func (b Gradebook) AuthorOf(submission string) Author {
	sender := b.Senders[submission]
	author, listed := b.Authors[submission]
	if !listed {
		author = Author{ID: sender.ID, Name: sender.Name}
	}
	if sender.Late {
		author.Remark = strings.TrimPrefix(
			author.Remark+"; handed in after the due date, says "+sender.System, "; ")
	}
	return author
}

// A Sheet has the reports of one lab, which all have the same parts.
type Sheet struct {
	Lab     string
	Reports []*Report
	twins   map[string][]string // the names of each student's submissions
	book    Gradebook
	mixed   bool // see [Sheet.MixedYears]
}

// Sheets returns the reports by lab.
func (b Gradebook) Sheets() (all []Sheet) {
	for _, r := range b.Reports {
		i := slices.IndexFunc(all, func(s Sheet) bool { return s.Lab == r.Lab })
		if i < 0 {
			i = len(all)
			all = append(all,
				Sheet{Lab: r.Lab, twins: map[string][]string{}, book: b})
		}
		s := &all[i]
		s.Reports = append(s.Reports, r)
		s.twins[r.studentKey()] = append(s.twins[r.studentKey()], filepath.Base(r.Submission))
	}
	for i, s := range all {
		s.completeParts()
		all[i].mixed = s.MixedYears() != ""
	}
	return all
}

// completeParts gives all reports the same parts. One from an earlier release may lack the last
// part, and is replaced by a copy in which that part is empty: see [Scheme.Checksum].
func (s Sheet) completeParts() {
	all := slices.MaxFunc(s.Reports, func(a, b *Report) int { return len(a.Parts) - len(b.Parts) })
	for i, r := range s.Reports {
		for _, p := range all.Parts[len(r.Parts):] {
			complete := *s.Reports[i]
			complete.Parts = append(slices.Clip(complete.Parts),
				PartReport{Part: p.Part, InYear: p.InYear, What: p.What})
			s.Reports[i] = &complete
		}
	}
}

// Student returns the name of a submission's sender, or else its own without directory and
// extension.
func (b Gradebook) Student(submission string) string {
	return cmp.Or(b.Senders[submission].Student, handin.Student(submission))
}

// PartNames returns the [PartReport.Title] of each part, or the name in the scheme where the
// submissions are of years that differ in it.
func (s Sheet) PartNames() (names []string) {
	for i, p := range s.Reports[0].Parts {
		var titles []string
		for _, r := range s.Reports {
			if r.Year != 0 || r.Parts[i].InYear != "" {
				titles = append(titles, r.Parts[i].Title())
			}
		}
		titles = slices.Compact(titles)
		if len(titles) != 1 {
			titles = []string{p.Part}
		}
		names = append(names, titles[0])
	}
	return names
}

var secondDownload = regexp.MustCompile(` ?\(\d\)$`)

func (r *Report) studentKey() string {
	return handin.Fold(secondDownload.ReplaceAllString(handin.Student(r.Submission), ""))
}

// Remark says in a line what a teacher should know beside a report's points.
func (s Sheet) Remark(r *Report) string {
	var facts []string
	for _, name := range s.twins[r.studentKey()] {
		if name != filepath.Base(r.Submission) {
			facts = append(facts, "same name as "+name)
		}
	}
	if remark := r.remark(); remark != "" {
		facts = append(facts, remark)
	}
	if r.Year != 0 && s.mixed {
		facts = append(facts, fmt.Sprint("had the tests of ", r.Year))
	}
	if remark := s.book.AuthorOf(r.Submission).Remark; remark != "" {
		facts = append(facts, remark)
	}
	return strings.Join(facts, "; ")
}

// MixedYears returns a warning if the submissions had the tests of different years, else "".
func (s Sheet) MixedYears() string {
	counts := map[int]int{}
	for _, r := range s.Graded() {
		if r.Year != 0 && r.Problem == "" { // a zero is the same in every year
			counts[r.Year]++
		}
	}
	if len(counts) < 2 {
		return ""
	}
	return fmt.Sprintf("Warning: the submissions had the tests of different years: %s. "+
		"Pass -year to grade all alike.", listYears(counts))
}

// YearNote is [Sheet.MixedYears], or says which other years the submissions that lost points look
// like, "" if none.
func (s Sheet) YearNote() string {
	if warning := s.MixedYears(); warning != "" {
		return warning
	}
	year := 0
	counts := map[int]int{}
	for _, r := range s.Graded() {
		if r.LooksLike != 0 && r.Problem == "" && !r.Full() {
			year = r.Year
			counts[r.LooksLike]++
		}
	}
	if year == 0 {
		return ""
	}
	return fmt.Sprintf("The tests are those of %d (see -year). Some code that lost points looks "+
		"like %s.", year, listYears(counts))
}

func listYears(counts map[int]int) string {
	var years []string
	for _, year := range slices.Sorted(maps.Keys(counts)) {
		years = append(years, fmt.Sprintf("%d (%d)", year, counts[year]))
	}
	return strings.Join(years, ", ")
}

// Graded returns the reports that have a grade.
func (s Sheet) Graded() []*Report {
	return slices.DeleteFunc(slices.Clone(s.Reports), func(r *Report) bool { return !r.Decided() })
}

// Of returns the points that there are to earn. Code that does not build may show more, as it is
// not known which of its parts the year lacks.
func (s Sheet) Of() float64 {
	return slices.MinFunc(s.Reports, func(a, b *Report) int { return cmp.Compare(a.Of, b.Of) }).Of
}

// Average returns the mean points of the graded reports, in all and by part.
func (s Sheet) Average() (mean Report) {
	graded := s.Graded()
	n := float64(len(graded))
	for i, name := range s.PartNames() {
		p := s.Reports[0].Parts[i]
		mean.Parts = append(mean.Parts, PartReport{Part: p.Part, InYear: name, What: p.What})
	}
	for _, r := range graded {
		mean.Points = mean.Points + r.Points/n
		mean.Of = mean.Of + r.Of/n
		for i, p := range r.Parts[:min(len(r.Parts), len(mean.Parts))] {
			mean.Parts[i].Points += p.Points / n
			mean.Parts[i].Of += p.Of / n
		}
	}
	return mean
}

// A Common is a failure with the submissions that have it.
type Common struct {
	What     string // the check that failed
	Tests    []string
	Students []string
}

// byClass stands in for the check of a failure that has none.
var byClass = map[string]string{"exit": "the process lives", "memory": "memory has a limit",
	"late": "time limit", "violation": "the test passes"}

// CommonFailures returns why submissions have lost points, the most frequent reason first.
func (s Sheet) CommonFailures() (all []*Common) {
	for _, r := range s.Graded() {
		counted := map[string]bool{}
		add := func(what, test string) {
			i := slices.IndexFunc(all, func(c *Common) bool { return c.What == what })
			if i < 0 {
				i = len(all)
				all = append(all, &Common{What: what})
			}
			if !counted[what] {
				counted[what] = true
				all[i].Students = append(all[i].Students, s.book.Student(r.Submission))
			}
			if test != "" && !slices.Contains(all[i].Tests, test) {
				all[i].Tests = append(all[i].Tests, test)
			}
		}
		if r.Problem != "" {
			add("the code is there, builds and starts", "")
		}
		for _, p := range r.Parts {
			for _, t := range p.Tests {
				if t.Result == Unwritten {
					add("the part is written", t.Name)
				} else if t.Failed > 0 && t.Result != Passed {
					add(cmp.Or(t.Check, byClass[string(t.Class)], "no "+string(t.Class)), t.Name)
				}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *Common) int { return len(b.Students) - len(a.Students) })
	return all
}
