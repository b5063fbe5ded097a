package main

import (
	"cmp"
	"flag"
	"strings"

	"github.com/apache/beam/sdks/v2/go/pkg/beam/options/jobopts"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/runners"
)

// A runner is a value of -runner.
type runner string

const (
	prism     runner = "prism"
	dataflow  runner = "dataflow"
	universal runner = "universal"
)

// runnerNames lists the runners of Beam's Go SDK.
var runnerNames = []string{string(prism), "flink", string(dataflow), "spark", string(universal)}

// An environment is a value of -environment_type, which says where workers run.
type environment string

const (
	loopback environment = "LOOPBACK" // They run in this process.
	process  environment = "PROCESS"  // The engine starts them with a command.
	external environment = "EXTERNAL" // The engine asks a worker pool for them.
	docker   environment = "DOCKER"   // The engine starts them in containers.
)

// A mode says how far the command follows its job.
type mode int

const (
	attended mode = iota // The command waits for the job and publishes its output.
	async                // The command submits the job, which publishes its own output.
	template             // The command stores the job, which Dataflow may run many times.
	dryRun               // The command prints the job.
)

// An engine is where and how a job runs, according to Beam's flags.
type engine struct {
	runner      runner
	environment environment
	mode        mode
	embedded    bool // Prism runs in this process.
}

// engineFromFlags reads Beam's flags and applies their defaults.
func engineFromFlags() engine {
	e := engine{
		runner:      cmp.Or(runner(*runners.Runner), prism),
		environment: environment(strings.ToUpper(*jobopts.EnvironmentType)),
	}
	e.embedded = e.runner == prism && *jobopts.Endpoint == ""
	if e.embedded {
		e.environment = cmp.Or(e.environment, loopback)
	}
	e.environment = cmp.Or(e.environment, docker)
	switch {
	case beamFlag[bool]("dry_run"):
		e.mode = dryRun
	case beamFlag[string]("template_location") != "":
		e.mode = template
	case *jobopts.Async:
		e.mode = async
	}
	return e
}

// beamFlag returns the value of a flag whose variable Beam does not export.
func beamFlag[T any](name string) T {
	return flag.Lookup(name).Value.(flag.Getter).Get().(T)
}
