// Package wine finds Wine. Its test, which is make windows, runs the commands' builds for Windows
// under it.
package wine

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// oldest is the oldest major version on which the test has run.
const oldest = 10

// Programs are the names of Wine's two programs.
type Programs struct{ Loader, Server string }

// Find returns the programs that the variables WINE and WINESERVER name, or else those on the
// PATH. It returns an error if they are missing or too old.
func Find() (Programs, error) {
	p := Programs{cmp.Or(os.Getenv("WINE"), "wine"), cmp.Or(os.Getenv("WINESERVER"), "wineserver")}
	out, err := exec.Command(p.Loader, "--version").Output()
	if err == nil {
		_, err = exec.LookPath(p.Server)
	}
	var major int
	if _, unknown := fmt.Sscanf(string(out), "wine-%d", &major); err == nil &&
		(unknown != nil || major < oldest) {
		err = fmt.Errorf("%s is %q", p.Loader, strings.TrimSpace(string(out)))
	}
	if err != nil {
		return p, fmt.Errorf("needs Wine %d on the PATH, or in WINE and WINESERVER: %w", oldest,
			err)
	}
	return p, nil
}
