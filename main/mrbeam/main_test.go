package main

import (
	"context"
	"errors"
	"flag"
	"io"
	"log"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/apache/beam/sdks/v2/go/container/tools"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/artifact"
	beamprism "github.com/apache/beam/sdks/v2/go/pkg/beam/runners/prism"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/util/grpcx"
)

// A role is what the test binary acts as.
type role string

const (
	asCommand       role = "mrbeam"
	asBoot          role = "boot"
	asServer        role = "server"
	asFarMachine    role = "far"   // It serves Prism behind a tunnel, in a network of its own.
	asProbe         role = "probe" // It only tries to set up its namespaces.
	asIsolatedTests role = "tests" // It runs the tests in its network namespace.
)

// These environment variables configure the test binary.
const (
	roleVariable = "MRBEAM_TEST_AS"
	hideVariable = "MRBEAM_TEST_HIDE" // The worker sees an empty directory at this path.
)

func (r role) env() string { return roleVariable + "=" + string(r) }

// errNotIsolated says why the tests don't run in a network namespace of their own.
var errNotIsolated error

func TestMain(m *testing.M) {
	switch role(os.Getenv(roleVariable)) {
	case asCommand:
		main()
	case asBoot:
		boot()
	case asServer:
		serveUnchanged()
		return
	case asFarMachine:
		beFarMachine()
	case asProbe:
		must(enableLoopback())
		must(hide(os.TempDir()))
		return
	case asIsolatedTests:
		must(enableLoopback())
	default:
		errNotIsolated = rerunIsolated()
	}
	os.Exit(m.Run())
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// serveUnchanged runs Beam's own job server until the standard input ends.
func serveUnchanged() {
	port, err := strconv.Atoi(os.Args[1])
	must(err)
	_, err = beamprism.CreateJobServer(context.Background(), beamprism.Options{Port: port})
	must(err)
	_, err = io.Copy(io.Discard, os.Stdin)
	must(err)
}

// boot does the job of the boot program in Beam's containers: it fetches the binary that the
// command has sent, and runs it as a worker.
func boot() {
	flags := flag.NewFlagSet("boot", flag.PanicOnError)
	quotedID := flags.String("id", "", "")
	address := flags.String("provision_endpoint", "", "")
	must(flags.Parse(os.Args[1:]))
	id := strings.Trim(*quotedID, "'")
	ctx := grpcx.WriteWorkerID(context.Background(), id)
	info, err := tools.ProvisionInfo(ctx, *address)
	must(err)
	dir, err := os.MkdirTemp("", "staged")
	must(err)
	staged, err := artifact.Materialize(ctx, *address, info.GetDependencies(), "", dir)
	must(err)
	name, _ := artifact.MustExtractFilePayload(staged[0])
	binary := pathIn(dir, name)
	must(errors.Join(os.Chmod(binary, 0o755), os.Setenv(roleVariable, string(asCommand))))
	if hidden := os.Getenv(hideVariable); hidden != "" {
		must(hide(hidden))
	}
	must(syscall.Exec(binary, []string{binary, "--worker", "--id=" + id,
		"--logging_endpoint=" + *address, "--control_endpoint=" + *address}, os.Environ()))
}
