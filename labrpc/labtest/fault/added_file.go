package fault

import (
	"fmt"
	"os"
	"strings"
)

// isFileName reports whether a setting without a value is meant as the name of a file.
func isFileName(setting string) bool { return strings.ContainsAny(setting, `./\`) }

// setFile stores the name of a file of faults. It does not read the file, since a saved case has
// the file's faults, and must open without it.
func (a *Added) setFile(name string) error {
	if a.File != "" {
		return fmt.Errorf("there are two files of faults, %s and %s", a.File, name)
	}
	if name == "" {
		return fmt.Errorf("%s takes the name of a file of faults", fileSetting)
	}
	a.File = name
	return nil
}

// Listed returns the faults in a.File, which has the format of [Load]. It returns nil if there is
// no such setting.
func (a Added) Listed() (Schedule, error) {
	if a.File == "" {
		return nil, nil
	}
	file, err := os.Open(a.File)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	faults, err := Load(file)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", a.File, err)
	}
	if len(faults) == 0 {
		return nil, fmt.Errorf("%s has no faults", a.File)
	}
	if faults.end() > longestTime {
		return nil, fmt.Errorf("%s: added faults must end within 1h", a.File)
	}
	return faults, nil
}
