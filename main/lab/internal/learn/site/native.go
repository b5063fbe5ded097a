package site

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"

	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
)

// RunCommands runs the playground outside a browser. It starts program, an executable from
// [Builder.BuildNative], sends it the commands, and returns one reply per command. If setup has a
// mutant (a deliberate bug), the mutant is enabled.
func RunCommands(ctx context.Context, program string, setup *catalog.Setup,
	commands ...play.Command) ([]play.Reply, error) {
	var stdin bytes.Buffer
	encoder := json.NewEncoder(&stdin)
	for _, command := range commands {
		if err := encoder.Encode(command); err != nil {
			return nil, err
		}
	}

	// Replies go to a file, because the simulated code may write to standard output.
	replyFile, err := os.CreateTemp("", "lab-replies-")
	if err != nil {
		return nil, err
	}
	defer os.Remove(replyFile.Name())
	defer replyFile.Close()

	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, program)
	cmd.Env = append(os.Environ(),
		catalog.MutantEnvVar+"="+setup.MutantNumber(),
		play.ReplyFileEnv+"="+replyFile.Name(),
	)
	cmd.Stdin = &stdin
	cmd.Stderr = &stderr
	if err := cmd.Run(); err != nil {
		return nil, crashError(err, stderr.Bytes())
	}

	replies := make([]play.Reply, len(commands))
	decoder := json.NewDecoder(replyFile)
	for i := range replies {
		if err := decoder.Decode(&replies[i]); err != nil {
			return nil, crashError(err, stderr.Bytes())
		}
	}
	return replies, nil
}

// crashError wraps err with an excerpt of the program's standard error. If the program panicked,
// the excerpt starts at the panic message.
func crashError(err error, stderr []byte) error {
	const maxExcerptBytes = 4 << 10
	if i := bytes.Index(stderr, []byte("\npanic: ")); i >= 0 {
		stderr = stderr[i+1:]
	}
	excerpt := stderr[:min(len(stderr), maxExcerptBytes)]
	return fmt.Errorf("the playground died: %w\n%s", err, excerpt)
}
