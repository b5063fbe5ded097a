package debugger

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
)

// A Session is a run of a case in a debugger.
type Session struct {
	Binary     testbin.Binary // built for a debugger
	Test, Case string
	Stop       Stop
}

// args returns the arguments of the binary.
func (s Session) args() []string {
	return slices.Concat([]string{"-test.run", testbin.RunPattern(s.Test)}, s.Binary.Flags,
		[]string{"-lab.replay=" + s.Case,
			fmt.Sprint("-lab.break=", max(s.Stop.At, 1)),
			"-lab.patience=1000h"}) // virtual time stands still while the user steps
}

// env returns the variables that the binary needs beside the user's.
func (s Session) env() []string {
	return append([]string{"GOMAXPROCS=1", contract.ExactVariable + "=1"}, s.Binary.Env...)
}

// Launch returns the session as a configuration for launch.json of VS Code's Go extension.
func (s Session) Launch() string {
	env := map[string]string{}
	for _, variable := range s.env() {
		name, value, _ := strings.Cut(variable, "=")
		env[name] = value
	}
	quoted := func(v any) []byte {
		text, _ := json.Marshal(v) // strings only
		return text
	}
	return fmt.Sprintf(`{"name": "lab replay", "type": "go", "request": "launch", "mode": "exec",
 "program": %s,
 "cwd": %s, "env": %s,
 "args": %s}`, quoted(s.Binary.Path), quoted(s.Binary.Dir), quoted(env), quoted(s.args()))
}

// script returns Delve's first commands: they run to the stop, and set a breakpoint in the
// handler.
func (s Session) script() string {
	service, method, ok := strings.Cut(s.Stop.Handler(), ".")
	if !ok {
		return "continue\n"
	}
	return fmt.Sprintf("continue\nbreak /%s$/\n", regexp.QuoteMeta(".(*"+service+")."+method))
}

// Run runs Delve's terminal client until the user quits. Delve opens no port for it.
func (s Session) Run(ctx context.Context, in io.Reader, out io.Writer) error {
	dlv, err := exec.LookPath("dlv")
	if err != nil {
		return errors.New("there is no dlv on PATH. Install Delve with " +
			"go install github.com/go-delve/delve/cmd/dlv@latest, and add Go's folder bin to PATH")
	}
	script := filepath.Join(s.Binary.Scratch, "delve.txt")
	if err := os.WriteFile(script, []byte(s.script()), 0o644); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, dlv, append([]string{"exec", s.Binary.Path, "--init", script,
		"--wd", s.Binary.Dir, "--allow-non-terminal-interactive", "--"}, s.args()...)...)
	cmd.Env = append(os.Environ(), s.env()...)
	cmd.Stdin = in
	cmd.Stdout = out
	cmd.Stderr = out
	if err := cmd.Start(); err != nil {
		return err
	}
	// In Delve, Ctrl-C halts the program. A process that started later would ignore it, too.
	signal.Ignore(os.Interrupt)
	defer signal.Reset(os.Interrupt)
	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("dlv: %w", err)
	}
	return nil
}
