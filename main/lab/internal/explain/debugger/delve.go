package debugger

import (
	"cmp"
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
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
)

// A Session replays a saved test case under the Delve debugger.
type Session struct {
	Binary testbin.Binary // test binary, built for debugging
	Test   string         // full name of the test that replays the case
	Case   string         // path of the case file
	Stop   Stop           // where the debugger first stops
}

// Run runs Delve's terminal client until the user quits. Delve does not open a network port in
// this mode.
func (s Session) Run(ctx context.Context, in io.Reader, out io.Writer) error {
	dlv, err := exec.LookPath("dlv")
	if err != nil {
		return errors.New("there is no dlv on PATH. Install Delve with " +
			"go install github.com/go-delve/delve/cmd/dlv@latest, and add Go's folder bin to PATH")
	}
	programFile := filepath.Join(s.Binary.Scratch, "namesakes.star")
	scriptFile := filepath.Join(s.Binary.Scratch, "delve.txt")
	script := "source " + programFile + "\n" + s.initScript()
	if err := errors.Join(os.WriteFile(programFile, []byte(s.hideNamesakes()), 0o644),
		os.WriteFile(scriptFile, []byte(script), 0o644)); err != nil {
		return err
	}

	args := []string{
		"exec", s.Binary.Path,
		"--init", scriptFile,
		"--wd", s.Binary.Dir,
		"--allow-non-terminal-interactive",
		"--",
	}
	cmd := exec.CommandContext(ctx, dlv, append(args, s.testArgs()...)...)
	cmd.Env = append(os.Environ(), s.testEnv()...)
	cmd.Stdin = in
	cmd.Stdout = out
	cmd.Stderr = out
	if err := cmd.Start(); err != nil {
		return err
	}

	// Delve uses Ctrl-C to pause the program, so Ctrl-C must not terminate this process. This must
	// come after Start, because a child process inherits ignored signals.
	signal.Ignore(os.Interrupt)
	defer signal.Reset(os.Interrupt)

	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("dlv: %w", err)
	}
	return nil
}

// LaunchConfig returns the session as an entry for launch.json, for VS Code's Go extension.
func (s Session) LaunchConfig() string {
	env := map[string]string{}
	for _, variable := range s.testEnv() {
		name, value, _ := strings.Cut(variable, "=")
		env[name] = value
	}

	toJSON := func(value any) []byte {
		text, _ := json.Marshal(value) // Encoding strings cannot fail.
		return text
	}
	const template = `{"name": "lab replay", "type": "go", "request": "launch", "mode": "exec",
 "program": %s,
 "cwd": %s, "env": %s,
 "args": %s}`
	return fmt.Sprintf(template,
		toJSON(s.Binary.Path), toJSON(s.Binary.Dir), toJSON(env), toJSON(s.testArgs()))
}

// testArgs returns the command-line arguments of the test binary.
func (s Session) testArgs() []string {
	breakAt := max(s.Stop.At, time.Nanosecond) // Zero would disable the breakpoint.

	args := []string{"-test.run", testbin.RunPattern(s.Test)}
	args = append(args, s.Binary.Flags...)
	return append(args,
		"-lab.replay="+s.Case,
		fmt.Sprint("-lab.break=", breakAt),
		// Virtual time does not advance while the user steps, which must not count as a hang.
		"-lab.patience=1000h",
	)
}

// testEnv returns the environment variables that the test binary needs in addition to the user's.
// ExactVariable declares that -test.run holds the test's Go name, not its name in an assignment.
func (s Session) testEnv() []string {
	return append([]string{"GOMAXPROCS=1", contract.ExactVariable + "=1"}, s.Binary.Env...)
}

// initScript returns the commands that Delve executes at startup. They run the test up to s.Stop.
// If an RPC arrives at that moment, they also set a breakpoint in its handler.
func (s Session) initScript() string {
	service, method, ok := strings.Cut(s.Stop.Handler(), ".")
	if !ok {
		return "continue\n"
	}
	return fmt.Sprintf("continue\nbreak /%s$/\n", regexp.QuoteMeta(".(*"+service+")."+method))
}

// hideNamesakes returns a program in Starlark, Delve's scripting language. Delve takes
// "server.go:72" for every file of that name. So the program shows it renamed copies of the other
// files that are named like one of the user's.
func (s Session) hideNamesakes() string {
	const program = `def main():
    own_dir, copy_dir = %q, %q
    files = sources("").Sources
    def is_own(file):
        return file.startswith(own_dir + "/") and "/.lab/" not in file[len(own_dir):]
    own_names = [file.split("/")[-1] for file in files if is_own(file)]
    for i, file in enumerate(files):
        name = file.split("/")[-1]
        if name in own_names and not is_own(file):
            copy = "%%s/library%%d_%%s" %% (copy_dir, i, name)
            write_file(copy, read_file(file))
            dlv_command('config substitute-path "%%s" "%%s"' %% (file, copy))
`
	ownDir := cmp.Or(s.Binary.CodeDir, s.Binary.Dir)
	return fmt.Sprintf(program, filepath.ToSlash(ownDir), filepath.ToSlash(s.Binary.Scratch))
}
