package export

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"6.824/main/lab/internal/grade"
)

type testSuite struct {
	Name     string     `xml:"name,attr"`
	Tests    int        `xml:"tests,attr"`
	Failures int        `xml:"failures,attr"`
	Errors   int        `xml:"errors,attr"`
	Skipped  int        `xml:"skipped,attr"`
	Time     float64    `xml:"time,attr"`
	Cases    []testCase `xml:"testcase"`
}

type testCase struct {
	Class   string  `xml:"classname,attr"` // GitLab shows this, not the suite's name
	Name    string  `xml:"name,attr"`
	Failure *detail `xml:"failure"`
	Error   *detail `xml:"error"`
	Skipped *detail `xml:"skipped"`
}

type detail struct {
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

func newDetail(text string) *detail {
	first, _, _ := strings.Cut(text, "\n")
	return &detail{first, text}
}

// JUnit writes a test suite per submission and lab. A test that costs points is a failure, and a
// submission that could not be tested is an error.
func JUnit(w io.Writer, b grade.Gradebook) error {
	var all struct {
		XMLName xml.Name    `xml:"testsuites"`
		Suites  []testSuite `xml:"testsuite"`
	}
	for _, r := range b.Reports {
		all.Suites = append(all.Suites, suiteOf(r))
	}
	for _, m := range b.Missing {
		all.Suites = append(all.Suites, suiteOf(&grade.Report{Submission: m.Name, Problem: m.Why}))
	}
	text, err := xml.MarshalIndent(all, "", "  ")
	if err == nil {
		_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	}
	return err
}

func suiteOf(r *grade.Report) testSuite {
	s := testSuite{Name: strings.TrimSpace(filepath.Base(r.Submission) + " " + r.Lab),
		Time: r.Seconds}
	if r.Problem != "" {
		s.Errors++
		s.Cases = []testCase{{Class: s.Name, Name: "submission", Error: newDetail(r.Problem)}}
	}
	for _, p := range r.Parts {
		failures := s.Failures
		for _, t := range p.Tests {
			c := testCase{Class: s.Name + "." + p.Part, Name: t.Name}
			switch t.Result {
			case grade.Passed:
			case grade.Skipped:
				s.Skipped++
				c.Skipped = &detail{Message: t.Why}
			default:
				s.Failures++
				c.Failure = newDetail(explain(t, p.Failure))
			}
			s.Cases = append(s.Cases, c)
		}
		if p.Points < p.Of && s.Failures == failures && r.Problem == "" {
			s.Failures++
			s.Cases = append(s.Cases, testCase{Class: s.Name + "." + p.Part, Name: "part",
				Failure: newDetail("none of its tests could run")})
		}
	}
	s.Tests = len(s.Cases)
	return s
}

func explain(t grade.Test, shown *grade.Failure) string {
	text := cmp.Or(t.Why, fmt.Sprintf("%d of %d seeds fail: %s", t.Failed, t.Seeds,
		cmp.Or(t.Check, string(t.Class))))
	if shown != nil && shown.Test == t.Name {
		text += "\n" + strings.TrimSpace(shown.Text)
	}
	return strings.TrimSpace(text + "\n" + t.Again)
}
