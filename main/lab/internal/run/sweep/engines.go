package sweep

import (
	"errors"
	"fmt"
	"strconv"
)

// CountVariable is the environment variable with the number of shares, for engines that don't
// provide one. It overrides those that do, so that some tasks of an array can run again alone.
const CountVariable = "LAB_SHARDS"

// engine is a scheduler of job arrays, with the environment variables that number its tasks.
type engine struct {
	name  string
	index string
	count string // number of tasks
	// bounds and step of the index, if they can vary
	min, max, step string
	first          int
}

var engines = []engine{
	{name: "Slurm", index: "SLURM_ARRAY_TASK_ID", count: "SLURM_ARRAY_TASK_COUNT",
		min: "SLURM_ARRAY_TASK_MIN", max: "SLURM_ARRAY_TASK_MAX", step: "SLURM_ARRAY_TASK_STEP",
		first: 1},
	{name: "Kubernetes", index: "JOB_COMPLETION_INDEX"},
	{name: "AWS Batch", index: "AWS_BATCH_JOB_ARRAY_INDEX", count: "AWS_BATCH_JOB_ARRAY_SIZE"},
	{name: "Cloud Run", index: "CLOUD_RUN_TASK_INDEX", count: "CLOUD_RUN_TASK_COUNT"},
	{name: "Grid Engine", index: "SGE_TASK_ID", min: "SGE_TASK_FIRST", max: "SGE_TASK_LAST",
		step: "SGE_TASK_STEPSIZE", first: 1},
	{name: "GitLab", index: "CI_NODE_INDEX", count: "CI_NODE_TOTAL", first: 1},
}

// ShareFromEnv returns the share of this task of a job array, from the environment.
func ShareFromEnv(getenv func(string) string) (Share, error) {
	for _, e := range engines {
		if index := getenv(e.index); index != "" && index != "undefined" {
			// the latter is Grid Engine's
			s, err := e.share(getenv)
			if err != nil {
				return Share{}, fmt.Errorf("%s: %w", e.name, err)
			}
			return s, nil
		}
	}
	return Share{},
		errors.New("not in a job array: no task number from Slurm, Kubernetes, AWS Batch, Cloud " +
			"Run, Grid Engine or GitLab in the environment")
}

func (e engine) share(getenv func(string) string) (Share, error) {
	vars := reader{getenv: getenv}
	index := vars.number(e.index)
	first := e.first
	n := 0
	step := 1
	switch {
	case getenv(CountVariable) != "":
		n = vars.number(CountVariable)
	case e.min != "" && getenv(e.min) != "":
		first, step = vars.number(e.min), vars.number(e.step)
		if vars.err != nil || step < 1 {
			break
		}
		n = (vars.number(e.max)-first)/step + 1
		if (e.count != "" && vars.number(e.count) != n) || (index-first)%step != 0 {
			return Share{},
				fmt.Errorf("the array's task numbers have no constant step; set %s "+
					"and number them from %d", CountVariable, e.first)
		}
	case e.count != "" && getenv(e.count) != "":
		n = vars.number(e.count)
	default:
		return Share{}, fmt.Errorf("%s is set, but not the number of tasks; set %s",
			e.index, CountVariable)
	}
	switch i := (index - first) / max(step, 1); {
	case vars.err != nil:
		return Share{}, vars.err
	case step < 1 || n < 1 || index < first || i >= n:
		return Share{}, fmt.Errorf("%s=%d is outside the %d tasks from %d", e.index, index, n,
			first)
	default:
		return Share{i + 1, n}, nil
	}
}

// reader reads numeric variables and keeps the first error.
type reader struct {
	getenv func(string) string
	err    error
}

func (r *reader) number(name string) int {
	n, err := strconv.Atoi(r.getenv(name))
	if err != nil && r.err == nil {
		r.err = fmt.Errorf("%s=%q is not a number", name, r.getenv(name))
	}
	return n
}
