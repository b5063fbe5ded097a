package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strings"

	pipepb "github.com/apache/beam/sdks/v2/go/pkg/beam/model/pipeline_v1"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/options/gcpopts"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/options/jobopts"
	"google.golang.org/protobuf/encoding/protojson"
)

// check returns an error if Beam's flags can't work with each other or with the output directory.
func (e engine) check(ctx context.Context, outDir string) error {
	if !slices.Contains(runnerNames, string(e.runner)) {
		return fmt.Errorf("-runner must be one of %s, not %q", strings.Join(runnerNames, ", "),
			e.runner)
	}
	err := checkResourceHints()
	if err != nil {
		return err
	}
	if e.runner == dataflow {
		return e.checkDataflow(ctx, outDir)
	}
	switch {
	case !e.embedded && *jobopts.Endpoint == "":
		return fmt.Errorf("-runner %s needs its job service: -endpoint HOST:PORT", e.runner)
	case !e.embedded && !validAddress(*jobopts.Endpoint):
		return fmt.Errorf("-endpoint must be HOST:PORT, not %q", *jobopts.Endpoint)
	case e.runner == prism && strings.ContainsFunc(*jobopts.JobName, unfitForHeader):
		return errors.New("-job_name must be printable ASCII on Prism")
	case e.mode == dryRun || e.mode == template:
		return errors.New("-dry_run and -template_location need -runner dataflow")
	case e.mode == async && e.embedded:
		return errors.New("-async needs a job service that outlives this command: " +
			"-endpoint HOST:PORT")
	}
	return e.checkEnvironment(ctx, outDir)
}

// unfitForHeader reports whether gRPC rejects r in a header, where Prism's workers name their job.
func unfitForHeader(r rune) bool { return r < ' ' || r > '~' }

// checkResourceHints turns Beam's panic at a malformed hint into an error.
func checkResourceHints() (err error) {
	defer func() {
		reason := recover()
		if reason != nil {
			err = fmt.Errorf("-resource_hints: %v", reason)
		}
	}()
	jobopts.GetPipelineResourceHints()
	return nil
}

func (e engine) checkDataflow(ctx context.Context, outDir string) error {
	switch {
	case e.environment != docker:
		return fmt.Errorf("-runner dataflow needs -environment_type DOCKER, not %s", e.environment)
	case beamFlag[string]("sdk_container_image") != "" &&
		beamFlag[string]("worker_harness_container_image") != "":
		return errors.New("give -sdk_container_image or -worker_harness_container_image, not both")
	case !strings.HasPrefix(beamFlag[string]("staging_location"), "gs://"):
		return errors.New("-runner dataflow needs -staging_location gs://BUCKET/DIR")
	case !remote(outDir) && e.mode != dryRun:
		return errors.New("-runner dataflow can't write to a local directory: -o gs://BUCKET/DIR")
	case gcpopts.GetRegion(ctx) == "":
		return errors.New("-runner dataflow needs -region")
	case gcpopts.GetProjectFromFlagOrEnvironment(ctx) == "":
		return errors.New("-runner dataflow needs -project")
	}
	return nil
}

func (e engine) checkEnvironment(ctx context.Context, outDir string) error {
	switch e.environment {
	case loopback:
		if e.mode == async {
			return errors.New("-async needs workers that outlive this command, " +
				"not -environment_type LOOPBACK")
		}
		if onAnotherMachine(*jobopts.Endpoint) {
			return errors.New("-environment_type LOOPBACK needs an -endpoint on this machine")
		}
	case process:
		return e.checkProcess()
	case external:
		return e.checkPool(ctx)
	case docker:
		// Other engines can be set up to mount the directory in their containers.
		isDefault := e.runner == universal && *jobopts.EnvironmentType == ""
		if (e.runner == prism || isDefault) && !remote(outDir) {
			return errors.New("workers in containers can't write to a local directory: " +
				"give -environment_type LOOPBACK, PROCESS or EXTERNAL, or a URL for -o")
		}
	default:
		return fmt.Errorf(
			"-environment_type must be LOOPBACK, PROCESS, EXTERNAL or DOCKER, not %q",
			*jobopts.EnvironmentType)
	}
	return nil
}

func (e engine) checkProcess() error {
	config, err := processConfig()
	if err != nil || !e.embedded {
		return err
	}
	_, err = exec.LookPath(config.GetCommand())
	if err != nil {
		return fmt.Errorf("-environment_config: %w", err)
	}
	return nil
}

// processConfig parses -environment_config as that of the environment PROCESS.
func processConfig() (*pipepb.ProcessPayload, error) {
	const need = `-environment_type PROCESS needs -environment_config '{"command": "PROGRAM"}'`
	config := new(pipepb.ProcessPayload)
	err := protojson.Unmarshal([]byte(*jobopts.EnvironmentConfig), config)
	if err != nil && *jobopts.EnvironmentConfig != "" {
		return nil, fmt.Errorf("%s: %w", need, err)
	}
	if config.GetCommand() == "" {
		return nil, errors.New(need)
	}
	return config, nil
}

func (e engine) checkPool(ctx context.Context) error {
	address := *jobopts.EnvironmentConfig
	if !validAddress(address) {
		return errors.New("-environment_type EXTERNAL needs its worker pool: " +
			"-environment_config HOST:PORT")
	}
	if !e.embedded || grpcScheme.MatchString(address) {
		return nil
	}
	// Prism panics if it can't reach the pool.
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return fmt.Errorf("-environment_config names no worker pool: %w", err)
	}
	return conn.Close()
}
