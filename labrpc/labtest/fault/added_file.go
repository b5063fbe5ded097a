package fault

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"time"
)

// isFileName reports whether a setting without a value is meant as the name of a file.
func isFileName(setting string) bool {
	_, isEffect := findEffect(setting) // as in "skew:1.5"
	return strings.ContainsAny(setting, `./\`) && !isEffect && !strings.Contains(setting, "@")
}

// setFile stores the name of a file of faults. It does not read the file.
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

// LoadUntil returns the time of a run until which its load must last: a.Load, or the end of the
// last aimed or listed fault that has a fixed time.
func (a Added) LoadUntil() time.Duration {
	until := a.Load
	faults, _ := a.Listed() // The run reports the error.
	for _, aim := range a.Aims() {
		until = max(until, aim.Until)
		if aim.On == "" && (aim.Every == 0 || aim.Fault.At > 0) {
			faults = append(faults, aim.Fault)
		}
	}
	for _, f := range faults {
		const glimpse = time.Second // for a fault that lasts to the end, or takes no time
		until = max(until, f.At+cmp.Or(f.For, glimpse))
	}
	return min(until, longestTime)
}

// WithoutFile returns the settings for a saved case. The case lists the faults of a.File itself,
// and needs only the length of the load from it.
func (a Added) WithoutFile() Added {
	if a.File != "" {
		a.Load = a.LoadUntil()
		a.File = ""
	}
	return a
}
