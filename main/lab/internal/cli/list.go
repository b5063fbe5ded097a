package cli

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"strings"

	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// defineList defines "lab list". With an operand, it lists the scenarios of that suite. Without an
// operand, it lists the labs.
func defineList(flags *flag.FlagSet) action {
	subject := &workspace.Subject{Quiet: true}
	flags.StringVar(&subject.CodePath, "code", "", codeUsage)
	flags.BoolVar(&subject.Reference, "reference", false,
		"list ours, even from a folder of your code")

	return func(ctx context.Context, args []string, out screen.Screen) error {
		switch {
		case len(args) > 0:
			subject.Arg = args[0]
			return listScenarios(ctx, subject, out)
		case subject.CodePath != "":
			return listLabsInRepo(ctx, subject.CodePath, out)
		case !subject.Reference && inProtocolModule("."):
			// A module with the user's own protocol has scenarios, but no labs.
			return listScenarios(ctx, subject, out)
		default:
			return listAllLabs(ctx, out)
		}
	}
}

// listAllLabs prints the labs and their alternative implementations. It compiles nothing.
func listAllLabs(ctx context.Context, out screen.Screen) error {
	ws, err := workspace.New(ctx, "", out)
	if err != nil {
		return err
	}
	defer ws.Close()
	labs, _, err := ws.SelectSuites(ctx, nil)
	if err != nil {
		return err
	}

	printLabs(out, labs)
	if alternatives := ws.Catalog.Alternatives; len(alternatives) > 0 {
		fmt.Fprintln(out, "\nOther implementations that run the same suites:")
		for _, suite := range alternatives {
			fmt.Fprintf(out, "  lab run %s\n", suite.Name)
		}
	}
	return nil
}

// listLabsInRepo prints the labs that the course repository in dir contains. It compiles nothing.
func listLabsInRepo(ctx context.Context, dir string, out screen.Screen) error {
	repo, err := course.Open(dir)
	if err != nil {
		return fmt.Errorf("-code %s: %w", dir, err)
	}
	ws, err := workspace.InSourceTree(ctx, out)
	if err != nil {
		return err
	}
	defer ws.Close()
	allLabs, _, err := ws.SelectSuites(ctx, nil)
	if err != nil {
		return err
	}

	var labs []suites.Suite
	for _, lab := range allLabs {
		// Some labs exist in several versions, such as kvraft and kvraft1. List only the version
		// that the repository implements.
		isRepoVersion := repo.LibraryLabName(lab.Name) == lab.Name
		if isRepoVersion && repo.Dir(lab.Name) != "" {
			labs = append(labs, lab)
		}
	}
	printLabs(out, labs)
	return nil
}

// printLabs prints a table with the name and the description of each lab.
func printLabs(out screen.Screen, labs []suites.Suite) {
	list := table.New(table.Column{Header: "lab"},
		table.Column{Header: "what it is", MinWidth: 24})
	for _, lab := range labs {
		list.AddRow(lab.Name, lab.Doc)
	}
	list.Print(out)
	fmt.Fprintln(out, "\nlab list LAB lists the scenarios of one.")
}

// listScenarios builds the suites of the code selected by subject, and prints their scenarios.
func listScenarios(ctx context.Context, subject *workspace.Subject, out screen.Screen) error {
	if err := subject.Find(); err != nil {
		return err
	}
	ws, built, err := subject.OpenToList(ctx, out)
	if err != nil {
		return err
	}
	defer ws.Close()

	for i, suite := range built {
		if i > 0 {
			fmt.Fprintln(out)
		}
		suite.Renumber() // Number the tests as in the user's course year, such as 3B instead of 2B.
		printScenarios(out, suite)
	}
	return nil
}

// printScenarios prints a table of a suite's scenarios: first the tests of the MIT course, and
// then our additional tests.
func printScenarios(out screen.Screen, suite *workspace.BuiltSuite) {
	var fromCourse, additional []testbin.Scenario
	for _, scenario := range suite.Scenarios {
		if scenario.Course {
			fromCourse = append(fromCourse, scenario)
		} else {
			additional = append(additional, scenario)
		}
	}
	fmt.Fprintf(out, "%s  %s: %s from the course, %d more\n",
		out.Paint(screen.Bold, suite.Name), cmp.Or(suite.Binary.CodeDir, suite.ImportPath),
		number.Plural(len(fromCourse), "scenario"), len(additional))

	list := table.New(
		table.Column{Header: "  scenario"},
		table.Column{Header: "what it tests"},
		table.Column{Header: "seeds", AlignRight: true},
	)
	docWidth := descriptionWidth(out, suite.Scenarios)
	addSection := func(heading string, scenarios []testbin.Scenario) {
		if len(scenarios) == 0 {
			return
		}
		list.AddRow(table.Cell{Text: heading, Style: screen.Bold})
		for _, scenario := range scenarios {
			doc := scenario.Doc
			if scenario.Paper != "" {
				doc += " (" + scenario.Paper + ")"
			}
			if reason := suite.SkipReason(scenario); reason != "" {
				doc = "skipped: " + reason
			}
			rows := strings.Split(screen.Wrap(strings.TrimSpace(doc), docWidth, "\n"), "\n")
			list.AddRow("  "+scenario.Name, rows[0], scenario.Seeds)
			for _, row := range rows[1:] {
				list.AddRow("", row)
			}
		}
	}
	addSection("from the course", fromCourse)
	addSection("more", additional)
	list.Print(out)
}

// descriptionWidth returns the number of columns that the table of scenarios has left for their
// descriptions.
func descriptionWidth(out screen.Screen, scenarios []testbin.Scenario) int {
	const (
		minWidth     = 24
		otherColumns = 11 // the indentation, two gaps, and the number of seeds
	)
	nameWidth := len("from the course")
	for _, scenario := range scenarios {
		nameWidth = max(nameWidth, screen.Columns(scenario.Name))
	}
	return max(minWidth, report.WidthOf(out)-nameWidth-otherColumns)
}
