package testbin

import (
	"bufio"
	"context"
	"io"

	"6.824/main/internal/interrupt"
	"6.824/main/internal/procgroup"
)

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
	for {
		line, cut, err := lines.ReadLine()
		if err != nil {
			return <-ended
		}
		each(string(line))
		for cut && err == nil { // nobody reads such a line to its end
			_, cut, err = lines.ReadLine()
		}
	}
}
