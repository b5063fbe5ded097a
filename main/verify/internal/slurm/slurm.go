// Package slurm finds Slurm. Its test, which is make slurm, starts a cluster of one host in
// namespaces of its own, and runs the sweep of main/lab/deploy/slurm.sh there.
package slurm

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
)

// Isolate are the flags of unshare for a process that has only loopback and its own host name, and
// whose descendants all end with it.
var Isolate = []string{"--net", "--uts", "--pid", "--mount-proc", "--kill-child"}

// Find returns an error unless a cluster can be started on this machine.
func Find() error {
	for _, program := range []string{"slurmctld", "slurmd", "sbatch", "munged", "ip"} {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("needs Debian's slurm-wlm, munge and iproute2: %w", err)
		}
	}
	if os.Geteuid() != 0 || exec.Command("unshare", append(Isolate, "true")...).Run() != nil {
		return errors.New("needs root, and the right to make namespaces")
	}
	return nil
}
