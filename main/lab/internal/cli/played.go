package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/textfile"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/workspace"
)

// isLink reports whether the argument of lab replay is a link to the playground, and no file.
func isLink(arg string) bool {
	_, err := os.Stat(arg)
	return err != nil && (strings.Contains(arg, "://") || strings.Contains(arg, "case="))
}

// playedCase returns the text of a playground's case, from a link or a file. It fetches nothing.
func playedCase(arg string) (string, error) {
	if isLink(arg) {
		text, wrong := play.Unlink(arg)
		if wrong != nil {
			return "", wrong
		}
		return text, nil
	}
	f, err := os.Open(arg)
	if err != nil {
		return "", err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(textfile.Decode(f), play.MostBytes+1))
	return string(text), err
}

// replayPlayed runs a case of the playground natively. code is the Raft of lab play -code, and
// page a file for the page of the run; both may be "".
func replayPlayed(ctx context.Context, arg, code, page string, lang words.Language,
	out screen.Screen) error {
	text, err := playedCase(arg)
	if err != nil {
		return err
	}
	setup, wrong := play.SetupOf(append([]*catalog.Lab{catalog.OwnRaft}, catalog.Labs...), text)
	if wrong != nil {
		return wrong
	}
	if own := setup == &catalog.OwnRaft.Setups[0]; own && code == "" {
		return errors.New("the case is of your own Raft: -code DIR says where that is")
	} else if !own && code != "" {
		return errors.New("-code goes only with a case that was saved in lab play -code")
	}
	ws, err := workspace.InSourceTree(ctx, out)
	if err != nil {
		return err
	}
	defer ws.Close()
	var program string
	meter := ws.ShowBuild("the playground")
	if code != "" {
		program, err = ws.OwnProgram(ctx, code)
	} else if err = requireReferences(ws.Catalog.Root); err == nil {
		program, err = siteBuilder(ws).Native(ctx)
	}
	meter.Stop()
	if err != nil {
		return err
	}
	commands := []play.Command{{Cmd: "open", Case: text}, {Cmd: "export"}}
	if page != "" {
		commands = append(commands, play.Command{Cmd: "page", Lang: lang})
	}
	replies, err := site.Ask(ctx, program, setup, commands...)
	if err != nil {
		return err
	}
	for _, r := range replies {
		if r.Error != nil {
			return r.Error
		}
	}
	run := replies[0].Frame
	out.Words = nil // the playground has recorded its verdict in English
	printPlayed(out, run, setup, text, replies[1].Digest)
	if page != "" {
		if err := atomicfile.Save(page, []byte(replies[2].Page)); err != nil {
			return fmt.Errorf("-o: %w", err)
		}
		fmt.Fprint(out, out.Field(contract.PageField, shell.Path(page)))
	}
	if run.Verdict.Check != "" {
		return errFailed
	}
	return nil
}

// printPlayed prints the result of a playground's case.
func printPlayed(out screen.Screen, run *play.Frame, setup *catalog.Setup, text, digest string) {
	field := func(label contract.Label, value string) {
		var lines []string
		for line := range strings.Lines(strings.TrimRight(value, "\n")) {
			lines = append(lines, strings.Map(printable, line))
		}
		fmt.Fprint(out, out.Field(label, strings.Join(lines, "\n")))
	}
	v := run.Verdict
	word := out.Paint(screen.Good, "ok")
	if v.Check != "" {
		word = out.Paint(screen.Bad, "FAIL")
	}
	fmt.Fprintf(out, "%s %s%s/%s seed=%d: until %s\n", word, play.Area, run.Lab, run.Setup,
		run.Header.Seed, trace.Stamp(run.Now))
	field("mutant", setup.Mutant)
	field("check", v.Check)
	field("what", v.Text)
	field("paper", v.Paper)
	field("code", v.Code)
	if v.State == "won" {
		field("won", "this solves the challenge")
	}
	switch {
	case run.Notice != nil && run.Notice.Key == "play.notice.release":
		digest += ", not as in the case:\nthe library has changed since another release of it " +
			"saved the case"
	case run.Notice != nil:
		digest += ", not as in the case: the case or the code has changed, and so has the history"
	case digest != "" && strings.Contains(text, digest):
		digest += ", as in the case: this is the same history"
	}
	field("digest", digest)
	var story strings.Builder
	trace.Tell(&story, run.Told, trace.Screenful)
	field("story", story.String())
	for _, what := range run.Warnings {
		field("warning", what.Error()+"\n"+what.Args["text"])
	}
	for _, what := range run.Unchecked {
		fmt.Fprintln(out, out.Paint(screen.Faint, "not checked: "+what.Error()))
	}
}

// printable drops a character that a terminal would obey.
func printable(r rune) rune {
	if unicode.IsPrint(r) {
		return r
	}
	return -1
}
