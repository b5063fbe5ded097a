package runner

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/traceback"
)

// Classes of a process that ended without a report, beside [contract.Panic]. A panic on a
// goroutine of the code under test ends the process, too.
const (
	Exit   contract.Class = "exit"   // it called os.Exit, or was killed
	Race   contract.Class = "race"   // the race detector ended it
	Memory contract.Class = "memory" // it ran out of memory
	Late   contract.Class = "late"   // it exceeded its time limit
)

// signs are the texts with which the Go runtime announces that it ends a process.
var signs = []struct {
	text  string
	class contract.Class
}{
	{"WARNING: DATA RACE", Race},
	{"out of memory", Memory}, {"cannot allocate memory", Memory},
	{"panic: ", contract.Panic}, {"fatal error: ", contract.Panic},
}

// classOfDeath returns the class of a process's death, from its output.
func classOfDeath(output string) contract.Class {
	for _, sign := range signs {
		if strings.Contains(output, sign.text) {
			return sign.class
		}
	}
	return Exit
}

// lastWords returns the part of a dead process's output that says why it died, the reason first.
// Students print much before that.
func lastWords(output string) contract.Message {
	const reason, before = 60, 10 // lines
	lines := strings.Split(strings.TrimSpace(output), "\n")
	for _, sign := range signs {
		i := slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, sign.text) })
		if i < 0 {
			continue
		}
		if sign.class == Race {
			lines = accesses(lines[i:])
			i = 0
		}
		if end := i + reason; end < len(lines) {
			return contract.Say("%s\n… %d more lines", strings.Join(lines[i:end], "\n"),
				len(lines)-end)
		}
		return contract.Verbatim(strings.Join(lines[i:], "\n"))
	}
	last := len(lines) - 1 // of log.Fatal
	if last == 0 {
		return contract.Verbatim(lines[last])
	}
	return contract.Say("%s\nBefore that it wrote:\n%s", lines[last],
		strings.Join(lines[max(0, last-before):last], "\n"))
}

// accesses shortens a report of the race detector to its two accesses. Of their calls it keeps the
// innermost one, and those in the code under test.
func accesses(report []string) (kept []string) {
	innermost := true
	for i := 0; i < len(report) && !strings.HasPrefix(report[i], "Goroutine "); i++ {
		f, isCall := traceback.Parse(report[i], report[min(i+1, len(report)-1)])
		if !isCall {
			kept = append(kept, report[i])
		} else if i++; innermost || UnderTest(f) {
			kept = append(kept, report[i-1:i+1]...)
		}
		innermost = !isCall
	}
	return strings.Split(strings.TrimSpace(strings.Join(kept, "\n")), "\n")
}
