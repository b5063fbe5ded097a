package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/textfile"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/workspace"
)

// This file implements "lab replay" for a session that the user saved in the playground. The
// playground normally runs in a browser. For a replay, lab builds it as a native program.

// isPlaygroundLink reports whether source is a link to the playground rather than a file name.
func isPlaygroundLink(source string) bool {
	if _, err := os.Stat(source); err == nil {
		return false
	}
	return strings.Contains(source, "://") || strings.Contains(source, "case=")
}

// replayPlaygroundCase replays the case in source, which is a file or a link, and prints the
// result.
func (c *replayCommand) replayPlaygroundCase(ctx context.Context, source string,
	out screen.Screen) error {
	switch {
	case c.race:
		return errors.New("replay: -race does not go with a case of the playground")
	case c.debug:
		return errors.New("replay: -debug does not go with a case of the playground")
	case c.hints.level > 0:
		return errors.New("replay: -hints does not go with a case of the playground: " +
			"open it in lab play, which has the hints")
	}

	replay, err := c.runPlaygroundCase(ctx, source, out)
	if translatable, ok := errors.AsType[*play.Text](err); ok {
		err = errors.New(translatable.In(c.hints.lang))
	}
	if err != nil {
		return fmt.Errorf("replay: %w", err)
	}

	out.Words = nil // Disable translation of the labels, since the verdict is in English.
	replay.print(out)
	if c.pageFile != "" {
		if err := atomicfile.Save(c.pageFile, []byte(replay.page)); err != nil {
			return fmt.Errorf("replay: -o: %w", err)
		}
		fmt.Fprint(out, out.Field(contract.PageField, shell.Path(c.pageFile)))
	}
	if replay.failed() {
		return errFailed
	}
	return nil
}

// runPlaygroundCase builds the playground, and runs the case in source.
func (c *replayCommand) runPlaygroundCase(ctx context.Context, source string,
	out screen.Screen) (*playgroundReplay, error) {
	caseText, err := readPlaygroundCase(source)
	if err != nil {
		return nil, err
	}
	setup, codeDir, err := findPlaygroundSetup(caseText, c.codeDir)
	if err != nil {
		return nil, err
	}
	if codeDir == "" {
		fmt.Fprintln(out, out.Say("testing the library's code: %s", "playground"))
	} else {
		fmt.Fprintln(out, out.Say("testing your code in %s: %s", codeDir, "playground"))
	}

	ws, err := workspace.InSourceTree(ctx, out)
	if err != nil {
		return nil, err
	}
	defer ws.Close()
	executable, err := buildNativePlayground(ctx, ws, codeDir)
	if err != nil {
		return nil, err
	}

	// The playground sends one reply for each command, in order. "open" runs the case, "export"
	// returns the hash of the run's events, and "page" renders the run as HTML.
	commands := []play.Command{{Cmd: "open", Case: caseText}, {Cmd: "export"}}
	if c.pageFile != "" {
		commands = append(commands, play.Command{Cmd: "page", Lang: c.hints.lang})
	}
	replies, err := site.RunCommands(ctx, executable, setup, commands...)
	if err != nil {
		return nil, err
	}
	for _, reply := range replies {
		if reply.Error != nil {
			return nil, reply.Error
		}
	}

	replay := &playgroundReplay{
		caseText: caseText,
		mutant:   setup.Mutant,
		frame:    replies[0].Frame,
		digest:   replies[1].Digest,
	}
	if c.pageFile != "" {
		replay.page = replies[2].Page
	}
	return replay, nil
}

// readPlaygroundCase returns the text of the case in a file or a link. A link contains the whole
// case, so nothing is downloaded.
func readPlaygroundCase(source string) (string, error) {
	if isPlaygroundLink(source) {
		text, linkErr := play.DecodeLink(source)
		if linkErr != nil {
			return "", linkErr
		}
		return text, nil
	}

	file, err := os.Open(source)
	if err != nil {
		return "", err
	}
	defer file.Close()

	// Read one byte beyond the limit, so that an oversized case is rejected, not truncated.
	text, err := io.ReadAll(io.LimitReader(textfile.Decode(file), play.MaxCaseBytes+1))
	return string(text), err
}

// findPlaygroundSetup returns the cluster configuration named in a case. If the case was saved
// with the user's own Raft, it also returns the directory of that code: codeDir, or else the
// project in the working directory.
func findPlaygroundSetup(caseText, codeDir string) (*catalog.Setup, string, error) {
	labs := append([]*catalog.Lab{catalog.StudentRaft}, catalog.Labs...)
	setup, parseErr := play.SetupOf(labs, caseText)
	if parseErr != nil {
		return nil, "", parseErr
	}

	needsUserCode := setup == &catalog.StudentRaft.Setups[0] // StudentRaft has only one setup.
	if needsUserCode && codeDir == "" {
		if project := here.Working(); project.IsUsers() {
			return setup, project.Root, nil
		}
		return nil, "", errors.New("the case is of your own Raft: -code DIR says where that is")
	}
	if !needsUserCode && codeDir != "" {
		return nil, "", errors.New("-code goes only with a case that was saved in lab play -code")
	}
	return setup, codeDir, nil
}

// buildNativePlayground builds the playground with the Raft in codeDir, or with our reference
// solutions if codeDir is "". It returns the path of the executable.
func buildNativePlayground(ctx context.Context, ws *workspace.Workspace,
	codeDir string) (string, error) {
	meter := ws.ShowBuild("the playground")
	defer meter.Stop()

	if codeDir != "" {
		return ws.BuildPlayground(ctx, codeDir)
	}
	if err := requireReferences(ws.Catalog.Root); err != nil {
		return "", err
	}
	return newPlaygroundBuilder(ws).BuildNative(ctx)
}
