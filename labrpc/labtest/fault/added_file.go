package fault

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/internal/jsonl"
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

// WithFile reads a.File, if there is one. A line of it has either settings like those of the flag,
// or a fault in the format of [Load]. WithFile returns a with those settings in place of the file,
// and those faults.
func (a Added) WithFile() (all Added, listed Schedule, err error) {
	if a.File == "" {
		return a, nil, nil
	}
	file, err := os.Open(a.File)
	if err != nil {
		return a, nil, err
	}
	defer file.Close()
	all = a
	err = jsonl.EachLine(file, func(_ int, line []byte) error {
		if line[0] != '{' {
			settings, _, _ := strings.Cut(string(line), " #")
			if err := all.setAll(settings); err != nil || all.Swept == a.Swept {
				return err
			}
			return errors.New("a range or a list of values goes into the flag, not into a file")
		}
		var f Fault
		if err := json.Unmarshal(line, &f); err != nil {
			return err
		}
		listed = append(listed, f)
		return f.checkLimits()
	})
	if err != nil {
		return a, nil, fmt.Errorf("%s: %w", a.File, err)
	}
	if all == a && listed == nil {
		return a, nil, fmt.Errorf("%s has no faults", a.File)
	}
	all.File = ""
	return all, listed, nil
}

// checkLimits returns an error if f goes beyond what the settings of the flag allow.
func (f *Fault) checkLimits() error {
	if f.At > longestTime || f.For > longestTime-f.At {
		return errors.New("added faults must end within 1h")
	}
	if f.Pace != 0 {
		return setPace(&Fault{}, fmt.Sprint(f.Pace))
	}
	delays := []labrpc.Dist{f.Latency}
	if f.Link != nil {
		delays = append(delays, f.Link.Delay, f.Link.ReorderBy)
	}
	for _, d := range delays {
		const percentile = 0.99 // An exponential distribution has no longest value.
		if max(d.Sample(0, percentile), d.Sample(percentile, percentile)) > longestTime {
			return fmt.Errorf("a delay or a latency is at most 1h, not %v", d)
		}
	}
	return nil
}

// LoadUntil returns the time of a run until which its load must last: a.Load, or the end of the
// last aimed or listed fault that has a fixed time.
func (a Added) LoadUntil() time.Duration {
	a, faults, _ := a.WithFile() // The run reports the error.
	until := a.Load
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
// and needs only the settings and the length of the load from it.
func (a Added) WithoutFile() Added {
	all, listed, _ := a.WithFile()
	if listed != nil {
		all.Load = a.LoadUntil()
	}
	return all
}
