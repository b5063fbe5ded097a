package testbin

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"

	"6.824/main/internal/interrupt"
	"6.824/main/internal/killed"
	"6.824/main/internal/procgroup"
)

// ErrDisturbed means that a test without seeds has failed after one of its processes was ended from
// outside. If that happens again in the next run, the code probably does it itself.
var ErrDisturbed = errors.New("a process of the tests was ended from outside")

// signalled matches the lines by which mrtest and the Go runtime report that.
var signalled = regexp.MustCompile(`a process may have been ended from outside|^SIGQUIT: `)

// Verbose runs one ordinary test, without seeds, and calls each with every line that it prints. It
// returns an error if the test fails. Whatever the test has started ends with it.
func (b Binary) Verbose(ctx context.Context, test string, each func(line string)) error {
	args := append([]string{"-test.v", "-test.run", "^" + test + "$"}, b.Flags...)
	cmd := b.command(ctx, args...)
	cmd.Cancel = func() error { return procgroup.Stop(cmd.Process) }
	cmd.WaitDelay = stopTimeout
	procgroup.Detach(cmd)
	text, printed := io.Pipe()
	cmd.Stdout, cmd.Stderr = printed, printed
	if err := cmd.Start(); err != nil {
		return err
	}
	defer interrupt.OnExit(func() { procgroup.Kill(cmd.Process) })()
	ended := make(chan error, 1)
	go func() {
		err := cmd.Wait()
		procgroup.Kill(cmd.Process)
		printed.Close()
		ended <- err
	}()
	lines := bufio.NewReaderSize(text, 64<<10)
	sawSignal := false
	for {
		line, cut, err := lines.ReadLine()
		if err != nil {
			break
		}
		sawSignal = sawSignal || signalled.Match(line)
		each(string(line))
		for cut && err == nil { // nobody reads such a line to its end
			_, cut, err = lines.ReadLine()
		}
	}
	err := <-ended
	if err != nil && ctx.Err() == nil && (sawSignal || killed.FromOutside(err, "")) {
		return fmt.Errorf("%w: %w", ErrDisturbed, err)
	}
	return err
}
