package cli

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"

	"6.824/main/lab/internal/run/sweep"
)

// codeUsage is the help text of the -code flag, which is shared by several subcommands.
const codeUsage = "test the code in `DIR`, a repository of the course's labs " +
	"such as ~/6.824/src; lab changes nothing in it"

// defaultJobs returns the default number of concurrent test processes.
func defaultJobs() int { return runtime.GOMAXPROCS(0) }

// optionalOperand returns the first operand of a subcommand, or "" if there is none.
func optionalOperand(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return args[0]
}

// isFlagSet reports whether the named flag appears on the command line.
func isFlagSet(flags *flag.FlagSet, name string) bool {
	return findFlag(flags, name) != ""
}

// findFlag returns one of the named flags that appears on the command line, or "" if none does.
func findFlag(flags *flag.FlagSet, names ...string) string {
	return findFlagFunc(flags, func(f *flag.Flag) bool { return slices.Contains(names, f.Name) })
}

// findFlagNotIn returns a flag on the command line that is not in allowed, or "" if there is none.
func findFlagNotIn(flags *flag.FlagSet, allowed []string) string {
	return findFlagFunc(flags,
		func(f *flag.Flag) bool { return !slices.Contains(allowed, f.Name) })
}

// findFlagFunc returns the name of a flag on the command line that satisfies match, or "". If
// several flags match, it returns the last in alphabetical order.
func findFlagFunc(flags *flag.FlagSet, match func(*flag.Flag) bool) string {
	found := ""
	flags.Visit(func(f *flag.Flag) {
		if match(f) {
			found = f.Name
		}
	})
	return found
}

// requirePositive returns an error if the command line sets any of the named integer flags to less
// than 1. It does not check default values.
func requirePositive(flags *flag.FlagSet, names ...string) error {
	invalid := findFlagFunc(flags, func(f *flag.Flag) bool {
		if !slices.Contains(names, f.Name) {
			return false
		}
		value, _ := strconv.Atoi(f.Value.String()) // Package flag has checked the syntax.
		return value < 1
	})
	if invalid != "" {
		return fmt.Errorf("%s: -%s must be 1 or more", flags.Name(), invalid)
	}
	return nil
}

// parseShardFlag parses the value of -shard. "2/4" selects the second of four shares of the work,
// "env" reads the share from the environment of a cluster's job array, and "" selects all the
// work.
func parseShardFlag(value string) (sweep.Share, error) {
	switch value {
	case "":
		return sweep.Share{Index: 1, Count: 1}, nil
	case "env":
		return sweep.ShareFromEnv(os.Getenv)
	}
	return sweep.ParseShare(value)
}
