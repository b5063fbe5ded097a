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
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// listCmd prints the labs, or the scenarios of some.
func listCmd(f *flag.FlagSet) action {
	code := f.String("code", "", codeUsage)
	reference := f.Bool("reference", false, "list ours, even from a folder of your code")
	return func(ctx context.Context, args []string, out screen.Screen) error {
		what := workspace.Subject{Code: *code, Reference: *reference, Quiet: true}
		if len(args) > 0 {
			what.Arg = args[0]
		} else if *code != "" || *reference || !inOwnProtocol(".") {
			return listLabs(ctx, *code, out)
		}
		if err := what.Find(); err != nil {
			return err
		}
		ws, all, err := what.OpenToList(ctx, out)
		if err != nil {
			return err
		}
		defer ws.Close()
		for i, o := range all {
			if i > 0 {
				fmt.Fprintln(out)
			}
			o.Renumber()
			describe(out, o)
		}
		return nil
	}
}

// listLabs prints the labs, or those that a repository has, and builds none.
func listLabs(ctx context.Context, code string, out screen.Screen) (err error) {
	var ws *workspace.Workspace
	has := func(suites.Suite) bool { return true }
	if code != "" {
		repo, err := course.Open(code)
		if err != nil {
			return fmt.Errorf("-code %s: %w", code, err)
		}
		if ws, err = workspace.InSourceTree(ctx, out); err != nil {
			return err
		}
		has = func(s suites.Suite) bool {
			return repo.Lab(s.Name) == s.Name && repo.Dir(s.Name) != ""
		}
	} else if ws, err = workspace.New(ctx, "", out); err != nil {
		return err
	}
	defer ws.Close()
	labs, _, err := ws.Choose(ctx, nil)
	if err != nil {
		return err
	}
	t := table.New(table.Column{Head: "lab"}, table.Column{Head: "what it is", Gives: 24})
	for _, s := range labs {
		if has(s) {
			t.Row(s.Name, s.Doc)
		}
	}
	t.Print(out)
	fmt.Fprintln(out, "\nlab list LAB lists the scenarios of one.")
	if code == "" && len(ws.Catalog.Also) > 0 {
		fmt.Fprintln(out, "\nOther implementations that run the same suites:")
		for _, s := range ws.Catalog.Also {
			fmt.Fprintf(out, "  lab run %s\n", s.Name)
		}
	}
	return nil
}

// describe prints the scenarios of a suite, those of the course first.
func describe(out screen.Screen, o *workspace.Built) {
	var course, further []testbin.Scenario
	for _, sc := range o.Scenarios {
		if sc.Course {
			course = append(course, sc)
		} else {
			further = append(further, sc)
		}
	}
	fmt.Fprintf(out, "%s  %s: %s from the course, %d more\n",
		out.Paint(screen.Bold, o.Name), cmp.Or(o.Binary.Code, o.ImportPath),
		number.Plural(len(course), "scenario"),
		len(further))
	t := table.New(
		table.Column{Head: "  scenario", Gives: 24},
		table.Column{Head: "what it tests", Gives: 24},
		table.Column{Head: "paper", Gives: 16}, table.Column{Head: "seeds", Right: true})
	rows := func(head string, scenarios []testbin.Scenario) {
		if len(scenarios) == 0 {
			return
		}
		t.Row(table.Cell{Text: head, Style: screen.Bold})
		for _, sc := range scenarios {
			doc := sc.Doc
			if reason := o.Skips(sc); reason != "" {
				doc = "skipped: " + reason
			}
			t.Row("  "+sc.Name, strings.TrimSpace(doc), sc.Paper, sc.Seeds)
		}
	}
	rows("from the course", course)
	rows("more", further)
	t.Print(out)
}
