package main

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"

	"github.com/apache/beam/sdks/v2/go/pkg/beam/options/jobopts"

	"6.824/mr"
)

// A platform is what a binary is built for.
type platform struct{ os, arch string }

// workerBinary returns the program that Beam sends to the workers, given the platform of this one.
// An empty result leaves it to Beam, which compiles a static binary if it needs one.
func (e engine) workerBinary(own platform, app string) (string, error) {
	if e.environment == loopback || e.mode == dryRun {
		return "", nil
	}
	if given := *jobopts.WorkerBinary; given != "" {
		_, err := mr.Stat([]string{given})
		if err != nil {
			return "", fmt.Errorf("-worker_binary: %w", err)
		}
		return given, nil
	}
	workers := e.workerPlatform()
	local := e.environment != docker && !onAnotherMachine(*jobopts.Endpoint)
	switch {
	case e.embedded && e.environment == process, local && own == workers:
		return os.Executable()
	case !isPlugin(app) && inSourceFolder():
		// A static binary does not depend on the workers' C library, but it can't load plugins.
		return "", nil
	case local || own == workers:
		return os.Executable()
	}
	return "", fmt.Errorf("this program is for %s/%s, and the workers need one for %s/%s: "+
		"give such a build of mrbeam as -worker_binary",
		own.os, own.arch, workers.os, workers.arch)
}

// ownPlatform is the platform of this program.
var ownPlatform = platform{runtime.GOOS, runtime.GOARCH}

// workerPlatform returns the platform that the flags name, or else the one that Beam assumes.
func (e engine) workerPlatform() platform {
	p := platform{"linux", "amd64"}
	machine := cmp.Or(beamFlag[string]("worker_machine_type"), beamFlag[string]("machine_type"))
	if e.runner == dataflow && strings.HasPrefix(machine, "t2a") {
		p.arch = "arm64"
	}
	if e.environment == process {
		config, _ := processConfig() // The method check has reported any error.
		p.os = cmp.Or(config.GetOs(), p.os)
		p.arch = cmp.Or(config.GetArch(), p.arch)
	}
	return p
}

// inSourceFolder reports whether the go command can build this program in the current directory.
func inSourceFolder() bool {
	modules, err := exec.Command("go", "list", "-m").Output()
	return err == nil && slices.Contains(strings.Fields(string(modules)), "6.824/main/mrbeam")
}
