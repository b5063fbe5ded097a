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

// Ask runs a native program with the mutant of a setup, and returns its replies to commands.
func Ask(ctx context.Context, program string, s *catalog.Setup,
	commands ...play.Command) ([]play.Reply, error) {
	var in, complaints bytes.Buffer
	for _, c := range commands {
		if err := json.NewEncoder(&in).Encode(c); err != nil {
			return nil, err
		}
	}
	out, err := os.CreateTemp("", "lab-replies-")
	if err != nil {
		return nil, err
	}
	defer os.Remove(out.Name())
	defer out.Close()
	cmd := exec.CommandContext(ctx, program)
	cmd.Env = append(os.Environ(), catalog.Chosen+"="+s.Place(), play.Replies+"="+out.Name())
	cmd.Stdin, cmd.Stderr = &in, &complaints
	err = cmd.Run()
	replies := make([]play.Reply, len(commands))
	d := json.NewDecoder(out)
	for i := 0; i < len(replies) && err == nil; i++ {
		err = d.Decode(&replies[i])
	}
	if err != nil {
		const most = 4 << 10
		text := complaints.Bytes()
		if i := bytes.Index(text, []byte("\npanic: ")); i >= 0 {
			text = text[i+1:]
		}
		return nil, fmt.Errorf("the playground died: %w\n%s", err, text[:min(len(text), most)])
	}
	return replies, nil
}
