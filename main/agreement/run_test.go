package main

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/internal/protocol"
	"6.824/main/agreement/internal/report"
	"6.824/main/internal/command"
	"6.824/main/internal/doctest"
	"6.824/main/internal/screen"
)

// runCommand runs the command with some flags and, if there are any, other protocols.
func runCommand(t *testing.T, flags string, protocols ...protocol.Protocol) (status int,
	stdout, stderr string) {
	t.Helper()
	o, err := parse(strings.Fields(flags), nil)
	require.NoError(t, err)
	if protocols != nil {
		o.protocols = protocols
	}
	var out, errs bytes.Buffer
	status = run(t.Context(), t, o, screen.Plain(&out), screen.Plain(&errs))
	return status, out.String(), errs.String()
}

func TestEarlierResultsStay(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("old", []byte("results"), 0o644))
	status, _, stderr := runCommand(t, "-protocols raft -n 3 -csv old -o ./old")
	require.NotEqual(t, command.Success, status)
	require.Contains(t, stderr, "named twice")

	o, err := parse([]string{"-csv", "old"}, nil)
	require.NoError(t, err)
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	quiet := screen.Plain(io.Discard)
	require.Equal(t, command.Interrupted, run(ctx, t, o, quiet, quiet))
	text, err := os.ReadFile("old")
	require.NoError(t, err)
	require.Equal(t, "results", string(text))
}

func TestManualsQuoteTheOutput(t *testing.T) {
	here, err := os.Getwd()
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	for _, flags := range []string{"-n 4", "-protocols paxos -n 3 -break lies -o run.html"} {
		status, stdout, stderr := runCommand(t, flags)
		require.Equal(t, command.Success, status, stderr)
		doctest.Check(t, filepath.Join(here, "README.md"), "go run ./main/agreement "+flags, stdout)
	}
}

// brokenProtocols returns protocols by what the command must say about them.
func brokenProtocols() map[string]protocol.Protocol {
	panics := func(w *sim.World) {
		w.AddMachine("node", func(*sim.Process) func() { panic("planted") }).Start()
		w.Sleep(0)
	}
	miners, generals, stuck := protocol.PoW, protocol.Oral, protocol.Raft
	miners.Boot = func(w *sim.World, n int) protocol.Cluster {
		panics(w)
		return protocol.PoW.Boot(w, n)
	}
	generals.DecideOnce = func(w *sim.World, n int) protocol.Work {
		panics(w)
		return protocol.Oral.DecideOnce(w, n)
	}
	stuck.Slowest = time.Second
	stuck.Boot = func(w *sim.World, n int) protocol.Cluster {
		cluster := protocol.Raft.Boot(w, n)
		for _, name := range cluster.Replicas() {
			w.Machine(name).Pause()
		}
		return cluster
	}
	return map[string]protocol.Protocol{
		"(?s)pow, 4 replicas, seed 1: .*planted":            miners,
		"(?s)om, 4 replicas, seed 1: .*planted":             generals,
		"raft, 4 replicas, seed 1: .*no decision within 1s": stuck,
	}
}

func TestBrokenProtocolFailsEveryColumn(t *testing.T) {
	var head strings.Builder
	require.NoError(t, report.Report{Columns: report.All}.CSV(&head))
	for _, column := range strings.Split(strings.TrimSpace(head.String()), ",")[2:] {
		t.Run(column, func(t *testing.T) {
			for want, c := range brokenProtocols() {
				status, stdout, stderr := runCommand(t, "-n 4 -columns "+column, c, protocol.Signed)
				require.Equal(t, command.Failure, status, c.Name)
				require.Regexp(t, want, stderr)
				require.Regexp(t, c.Name+` +4 +failed\nsm +4 +[0-9–]+\n`, stdout)
			}
		})
	}
}

func TestBrokenProtocolIsNotShownAsOneFaultTooMany(t *testing.T) {
	for _, kind := range []string{"crashes", "lies"} {
		for _, c := range brokenProtocols() {
			status, stdout, _ := runCommand(t, "-protocols raft -n 4 -break "+kind, c)
			require.Equal(t, command.Failure, status, c.Name)
			require.Empty(t, stdout)
		}
	}
}
