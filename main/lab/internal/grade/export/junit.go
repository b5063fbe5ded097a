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

// testSuites is the root element of a JUnit file.
type testSuites struct {
	XMLName xml.Name    `xml:"testsuites"`
	Suites  []testSuite `xml:"testsuite"`
}

// A testSuite holds the results of one submission in one lab.
type testSuite struct {
	Name     string     `xml:"name,attr"`
	Tests    int        `xml:"tests,attr"`
	Failures int        `xml:"failures,attr"`
	Errors   int        `xml:"errors,attr"`
	Skipped  int        `xml:"skipped,attr"`
	Time     float64    `xml:"time,attr"`
	Cases    []testCase `xml:"testcase"`
}

// A testCase is the result of one test. The test passed if Failure, Error and Skipped are all nil.
type testCase struct {
	// ClassName is the suite's name, followed by the part's name if there is one. It repeats the
	// suite's name because GitLab does not display the enclosing suite.
	ClassName string        `xml:"classname,attr"`
	Name      string        `xml:"name,attr"`
	Failure   *resultDetail `xml:"failure"`
	Error     *resultDetail `xml:"error"`
	Skipped   *resultDetail `xml:"skipped"`
}

// A resultDetail explains why a test case did not pass.
type resultDetail struct {
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

// newDetail returns a detail whose message is the first line of text.
func newDetail(text string) *resultDetail {
	firstLine, _, _ := strings.Cut(text, "\n")
	return &resultDetail{Message: firstLine, Text: text}
}

// JUnit writes the gradebook as JUnit XML, with one test suite per submission and lab. A test that
// costs points is a failure, and a submission that could not be tested is an error.
func JUnit(w io.Writer, book grade.Gradebook) error {
	var root testSuites
	for _, report := range book.Reports {
		root.Suites = append(root.Suites, newTestSuite(report))
	}
	for _, missing := range book.Missing {
		placeholder := &grade.Report{Submission: missing.Name, Problem: missing.Reason}
		root.Suites = append(root.Suites, newTestSuite(placeholder))
	}

	text, err := xml.MarshalIndent(root, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	return err
}

// newTestSuite converts a report into a test suite.
func newTestSuite(report *grade.Report) testSuite {
	suite := testSuite{
		Name: strings.TrimSpace(filepath.Base(report.Submission) + " " + report.Lab),
		Time: report.Seconds,
	}
	if report.Problem != "" {
		suite.add(testCase{ClassName: suite.Name, Name: "submission",
			Error: newDetail(report.Problem)})
	}
	for _, part := range report.Parts {
		class := suite.Name + "." + part.Part
		hasFailure := false
		for _, test := range part.Tests {
			result := testCase{ClassName: class, Name: test.Name}
			if test.Result == grade.Skipped {
				result.Skipped = &resultDetail{Message: test.Reason}
			} else if test.Result != grade.Passed {
				result.Failure = newDetail(describeFailure(test, part.Failure))
				hasFailure = true
			}
			suite.add(result)
		}

		// Lost points must be visible even if no single test accounts for them.
		if part.Points < part.MaxPoints && !hasFailure && report.Problem == "" {
			failure := newDetail("none of its tests could run")
			suite.add(testCase{ClassName: class, Name: "part", Failure: failure})
		}
	}
	return suite
}

// add appends a test case and updates the suite's counts.
func (s *testSuite) add(result testCase) {
	s.Cases = append(s.Cases, result)
	s.Tests++
	switch {
	case result.Error != nil:
		s.Errors++
	case result.Failure != nil:
		s.Failures++
	case result.Skipped != nil:
		s.Skipped++
	}
}

// describeFailure explains why test earned no points. A report stores the details of only one
// failure per part, which is partFailure, or nil. Those details are included if they belong to
// test.
func describeFailure(test grade.Test, partFailure *grade.Failure) string {
	text := test.Reason
	if text == "" {
		cause := cmp.Or(test.Check, string(test.Class))
		text = fmt.Sprintf("%d of %d seeds fail: %s", test.Failed, test.Seeds, cause)
	}
	if partFailure != nil && partFailure.Test == test.Name {
		text += "\n" + strings.TrimSpace(partFailure.Text)
	}
	return strings.TrimSpace(text + "\n" + test.ReproCommand)
}
