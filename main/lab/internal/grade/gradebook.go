package grade

import (
	"slices"

	"6.824/main/lab/internal/grade/handin"
)

// A Gradebook holds the results of a class. It accounts for every entry of the class's folder.
type Gradebook struct {
	Reports []*Report
	Missing []UngradedEntry // submissions that could not be graded, or have not been graded yet
	Ignored []UngradedEntry // entries that are not submissions

	// Senders maps each submission that was exported from Canvas or Moodle to its uploader.
	Senders map[string]handin.Sender
	// Authors maps each submission to its author on the roster. It is nil without a roster.
	Authors map[string]Author
	// Absent lists the students on the roster to whom no submission was assigned.
	Absent []Author
}

// UngradedEntry is an entry of a class's folder that has no report, with the reason.
type UngradedEntry struct {
	Name   string `json:"name"`
	Reason string `json:"why"`
}

// An Author is the student, or the group of students, who wrote a submission.
type Author struct {
	ID, Name  string
	Remark    string // note for the teacher, such as "matches nobody on the roster"
	IsUnknown bool   // whether the author could not be identified; Remark says why
}

// Submissions returns the sorted names of all submissions, graded or not.
func (b Gradebook) Submissions() []string {
	var names []string
	for _, report := range b.Reports {
		names = append(names, report.Submission)
	}
	for _, missing := range b.Missing {
		names = append(names, missing.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// AuthorOf returns the author of a submission according to the roster or, without a roster, its
// uploader. If the upload was late, the author's remark says so.
func (b Gradebook) AuthorOf(submission string) Author {
	sender := b.Senders[submission]
	author, ok := b.Authors[submission]
	if !ok {
		author = Author{ID: sender.ID, Name: sender.Name}
	}
	if sender.IsLate {
		if author.Remark != "" {
			author.Remark += "; "
		}
		author.Remark += "handed in after the due date, says " + sender.System
	}
	return author
}

// Student returns the name under which a submission is listed. That is the uploader's name if one
// is recorded, and otherwise the file name without directory and archive extension.
func (b Gradebook) Student(submission string) string {
	if name := b.Senders[submission].Student; name != "" {
		return name
	}
	return handin.BaseName(submission)
}

// Sheets groups the reports by lab, in the order in which the labs first occur.
func (b Gradebook) Sheets() []Sheet {
	var labs []string
	reportsByLab := map[string][]*Report{}
	for _, report := range b.Reports {
		if reportsByLab[report.Lab] == nil {
			labs = append(labs, report.Lab)
		}
		reportsByLab[report.Lab] = append(reportsByLab[report.Lab], report)
	}

	var sheets []Sheet
	for _, lab := range labs {
		sheets = append(sheets, newSheet(b, lab, reportsByLab[lab]))
	}
	return sheets
}
