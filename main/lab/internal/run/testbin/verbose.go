package testbin

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"6.824/main/internal/interrupt"
	"6.824/main/internal/killed"
	"6.824/main/internal/procgroup"
)

// ErrKilledExternally means that a test failed after one of its processes was killed by something
// other than the test. If the next run ends the same way, the code under test probably kills
// itself.
var ErrKilledExternally = errors.New("a process of the tests was ended from outside")

// killedPattern matches the lines with which the MapReduce tests and the Go runtime report that a
// process was killed.
var killedPattern = regexp.MustCompile(`a process may have been ended from outside|^SIGQUIT: `)

// ReportsKill reports whether a line of a test's output says that a process was killed from
// outside.
func ReportsKill(line string) bool { return killedPattern.MatchString(line) }

// RunVerbose runs one ordinary Go test with -test.v, and calls onLine with each line of its
// output. It returns an error if the test fails, which wraps [ErrKilledExternally] if a process
// was killed from outside. Any processes that the test leaves behind are killed. If the binary is
// [Binary.Sealed], a line "--- PASS" is passed on only if the suite has signed it.
func (b Binary) RunVerbose(ctx context.Context, test string, onLine func(line string)) error {
	return b.Sandbox.Use(b.TraceDir, func() error { return b.runVerbose(ctx, test, onLine) })
}

func (b Binary) runVerbose(ctx context.Context, test string, onLine func(line string)) error {
	args := append([]string{"-test.v", "-test.run", "^" + test + "$"}, b.Flags...)
	cmd := b.newGroupCommand(ctx, args...)
	outputReader, outputWriter := io.Pipe()
	cmd.Stdout = outputWriter
	cmd.Stderr = outputWriter
	checker := b.seal(cmd)
	if err := cmd.Start(); err != nil {
		return err
	}
	unregister := interrupt.OnExit(func() { procgroup.Kill(cmd.Process) })
	defer unregister()

	exited := make(chan error, 1)
	go func() {
		err := cmd.Wait()
		procgroup.Kill(cmd.Process)
		outputWriter.Close()
		exited <- err
	}()

	sawKill := false
	forEachLine(outputReader, func(line string) {
		sawKill = sawKill || ReportsKill(line)
		if opened, ok := checker.Open(line); ok {
			onLine(opened)
		} else if !strings.Contains(line, "--- PASS") {
			onLine(line)
		}
	})

	err := <-exited
	if err == nil || ctx.Err() != nil {
		return err
	}
	if sawKill || killed.FromOutside(err, "") {
		return fmt.Errorf("%w: %w", ErrKilledExternally, err)
	}
	return err
}

// forEachLine calls onLine with each line of r. Unlike [bufio.Scanner], it truncates an overlong
// line and continues.
func forEachLine(r io.Reader, onLine func(line string)) {
	const maxLineBytes = 64 << 10

	reader := bufio.NewReaderSize(r, maxLineBytes)
	atLineStart := true
	for {
		chunk, isPrefix, err := reader.ReadLine()
		if err != nil {
			return
		}
		if atLineStart {
			onLine(string(chunk))
		}
		atLineStart = !isPrefix
	}
}
