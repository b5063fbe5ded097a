package cli

import (
	"flag"
	"fmt"
	"strings"

	"6.824/main/internal/command"
	"6.824/main/internal/screen"
)

// helpText returns the output of "lab help".
func helpText() string {
	const docColumn = 38 // the column in which the descriptions begin
	newline := "\n" + strings.Repeat(" ", docColumn)

	var text strings.Builder
	text.WriteString(helpHeader)
	for _, cmd := range subcommands {
		for _, line := range cmd.help {
			example := "  lab " + cmd.name + " " + line.args
			doc := strings.ReplaceAll(line.doc, "\n", newline)
			fmt.Fprintf(&text, "%-*s%s\n", docColumn, example, doc)
		}
	}
	text.WriteString(helpFooter)
	return text.String()
}

const helpHeader = `lab runs the test suites of 6.824. A learner needs three commands:

  lab new raft1 ../myraft             begin a lab; lab new lists them all
  lab run                             test your code, and name the next step
  lab replay FILE                     run a failure again

All commands:

`

const helpFooter = `
A suite is a lab, such as raft, or the directory of a package whose tests run one, such
as ./mypkg. Patterns work, too: lab run "raft/Snapshot*". In a folder of your own code,
lab run tests that code, and the default is the folder's lab; elsewhere it is all labs.
In a module from lab new, lab run follows the assignment's steps, and lab run . runs all.
lab run -h, lab view -h and so on list the flags.
`

// printShortHelp handles a call of lab without a subcommand. It prints the few commands that a
// learner needs, in the learner's language. args may contain only the -lang flag.
func printShortHelp(args []string, out screen.Screen) error {
	flags := flag.NewFlagSet("lab", flag.ContinueOnError)
	resolveLang := defineLanguageFlag(flags)
	if err := command.Parse(flags, args, "", out); err != nil {
		return err
	}
	if flags.NArg() > 0 {
		return fmt.Errorf("flags follow the command, as in: lab %s -lang zh", flags.Arg(0))
	}
	lang, err := resolveLang()
	if err != nil {
		return err
	}

	out = localize(out, lang)
	fmt.Fprintln(out, out.Say(`lab tests your distributed systems under lost messages and crashes.

  lab new raft1 ../myraft   begin a lab; lab new lists them all
  lab run                   test your code, and name the next step
  lab replay FILE           run a failure again
  lab grade                 say what your code is worth, part by part
  lab play                  crash servers by hand, in a browser

lab help lists the other commands. 中文：lab -lang zh`))
	return nil
}
