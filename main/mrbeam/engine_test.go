package main

import (
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// These tests only look at flags. They start no job, and contact none of the addresses.

// engineWith sets flags, given as NAME=VALUE, until the end of the test.
func engineWith(t *testing.T, flags string) engine {
	for setting := range strings.FieldsSeq(flags) {
		name, value, _ := strings.Cut(setting, "=")
		f := flag.Lookup(name)
		require.NoError(t, f.Value.Set(value))
		t.Cleanup(func() { require.NoError(t, f.Value.Set(f.DefValue)) })
	}
	return engineFromFlags()
}

func TestCombinationsOfFlags(t *testing.T) {
	const cloud = "runner=dataflow project=p region=r staging_location=gs://b/s "
	for _, c := range []struct{ flags, out, want string }{
		{"environment_type=LOOPBAK", ".", "-environment_type must be"},
		{"environment_type=loopback endpoint=127.0.0.1:1 async=true", ".", "workers that outlive"},
		{"environment_type=LOOPBACK endpoint=192.0.2.1:1", ".", "on this machine"},
		{"environment_type=LOOPBACK endpoint=unix:///prism", ".", "on this machine"},
		{"endpoint=http://127.0.0.1:1", ".", "must be HOST:PORT"},
		{"endpoint=127.0.0.1:1", ".", "workers in containers"},
		{"runner=universal endpoint=127.0.0.1:1", ".", "can't write to a local directory"},
		{"runner=universal endpoint=127.0.0.1:1 environment_type=DOCKER", ".", ""},
		{"runner=flink endpoint=192.0.2.1:1 async=true", "gs://b/o", ""},
		{cloud + "template_location=gs://b/t", "gs://b/o", ""},
		{cloud + "dry_run=true", ".", ""},
		{cloud, ".", "can't write to a local directory"},
		{cloud + "staging_location=", "gs://b/o", "needs -staging_location"},
		{cloud + "environment_type=LOOPBACK", "gs://b/o", "needs -environment_type DOCKER"},
		{cloud + "sdk_container_image=a worker_harness_container_image=b", "gs://b/o", "not both"},
	} {
		t.Run(c.flags, func(t *testing.T) {
			err := engineWith(t, c.flags).check(t.Context(), c.out)
			if c.want == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.want)
			}
		})
	}
}

func TestWorkerBinary(t *testing.T) {
	self, err := os.Executable()
	require.NoError(t, err)
	const source, compiled, refused = ".", "", "refused"
	outside := t.TempDir()
	linux := platform{"linux", "amd64"}
	mac := platform{"darwin", "arm64"}
	for _, c := range []struct {
		own                   platform
		dir, flags, app, want string
	}{
		{linux, outside, "runner=dataflow", "wc", self},
		{linux, source, "runner=dataflow", "wc", compiled},
		{linux, source, "runner=dataflow", "wc.so", self},
		{linux, outside, "runner=dataflow machine_type=t2a-standard-1", "wc", refused},
		{linux, source, "environment_type=PROCESS endpoint=127.0.0.1:1", "wc", self},
		{linux, source, "environment_type=PROCESS endpoint=192.0.2.1:1", "wc", compiled},
		{mac, source, "environment_type=PROCESS", "wc", self},
		{mac, outside, "environment_type=PROCESS endpoint=127.0.0.1:1", "wc", self},
		{mac, outside, "runner=dataflow", "wc", refused},
		{mac, source, "runner=dataflow", "wc", compiled},
		{mac, source, "runner=dataflow", "wc.so", refused},
		{mac, source, "runner=dataflow worker_binary=go.mod", "wc", "go.mod"},
	} {
		t.Run(c.own.os+" "+c.flags+" "+c.app, func(t *testing.T) {
			t.Chdir(c.dir)
			binary, err := engineWith(t, c.flags).workerBinary(c.own, c.app)
			if c.want == refused {
				require.ErrorContains(t, err, "as -worker_binary")
				return
			}
			require.NoError(t, err)
			require.Equal(t, c.want, binary)
		})
	}
}

func TestPrismOnAnotherMachineCallsItselfLocalhost(t *testing.T) {
	service := newJobService("192.0.2.1:8073")
	require.True(t, service.isAt("localhost:8073"))
	require.False(t, service.isAt("localhost:8098"))
	require.False(t, service.isAt("localhost:73"))
}

func TestStandardInputNeedsOwnProcess(t *testing.T) {
	_, err := engine{environment: process}.baseDir([]string{"/dev/stdin"})
	require.ErrorContains(t, err, "can't read /dev/stdin")
	_, err = engine{environment: loopback}.baseDir([]string{"/dev/stdin"})
	require.NoError(t, err)
}
