package sweep

import (
	"errors"
	"fmt"
	"strconv"
)

// CountVariable is the environment variable that gives the number of shares. It is required with
// schedulers that do not provide the number of tasks. With other schedulers it overrides that
// number, so that a few tasks of an array can be rerun on their own.
const CountVariable = "LAB_SHARDS"

// A scheduler is a system that runs job arrays. Its fields name the environment variables that
// describe a task. They are "" if the scheduler has no such variable.
type scheduler struct {
	name                    string
	indexVar                string // index of this task
	countVar                string // number of tasks
	minVar, maxVar, stepVar string // range of the indexes, if the user can choose it
	firstIndex              int    // index of the first task, unless minVar gives it
}

var schedulers = []scheduler{
	{
		name:       "Slurm",
		indexVar:   "SLURM_ARRAY_TASK_ID",
		countVar:   "SLURM_ARRAY_TASK_COUNT",
		minVar:     "SLURM_ARRAY_TASK_MIN",
		maxVar:     "SLURM_ARRAY_TASK_MAX",
		stepVar:    "SLURM_ARRAY_TASK_STEP",
		firstIndex: 1,
	},
	{name: "Kubernetes", indexVar: "JOB_COMPLETION_INDEX"},
	{
		name:     "AWS Batch",
		indexVar: "AWS_BATCH_JOB_ARRAY_INDEX",
		countVar: "AWS_BATCH_JOB_ARRAY_SIZE",
	},
	{name: "Cloud Run", indexVar: "CLOUD_RUN_TASK_INDEX", countVar: "CLOUD_RUN_TASK_COUNT"},
	{
		name:       "Grid Engine",
		indexVar:   "SGE_TASK_ID",
		minVar:     "SGE_TASK_FIRST",
		maxVar:     "SGE_TASK_LAST",
		stepVar:    "SGE_TASK_STEPSIZE",
		firstIndex: 1,
	},
	{name: "GitLab", indexVar: "CI_NODE_INDEX", countVar: "CI_NODE_TOTAL", firstIndex: 1},
}

// ShareFromEnv derives the share of this process from the environment variables of a job array.
func ShareFromEnv(getenv func(string) string) (Share, error) {
	for _, s := range schedulers {
		// Outside of an array, Grid Engine sets its variable to "undefined".
		if index := getenv(s.indexVar); index == "" || index == "undefined" {
			continue
		}
		share, err := s.share(&envReader{getenv: getenv})
		if err != nil {
			return Share{}, fmt.Errorf("%s: %w", s.name, err)
		}
		return share, nil
	}
	return Share{}, errors.New("not in a job array: no task number from Slurm, Kubernetes, " +
		"AWS Batch, Cloud Run, Grid Engine or GitLab in the environment")
}

// share converts the index of this task into a share.
func (s scheduler) share(env *envReader) (Share, error) {
	index := env.number(s.indexVar)
	tasks := indexRange{first: s.firstIndex, step: 1}
	switch {
	case env.isSet(CountVariable):
		tasks.count = env.number(CountVariable)
	case env.isSet(s.minVar):
		var err error
		tasks, err = s.customRange(env, index)
		if err != nil {
			return Share{}, err
		}
	case env.isSet(s.countVar):
		tasks.count = env.number(s.countVar)
	default:
		return Share{}, fmt.Errorf("%s is set, but not the number of tasks; set %s",
			s.indexVar, CountVariable)
	}
	if env.err != nil {
		return Share{}, env.err
	}

	position, ok := tasks.position(index)
	if !ok {
		return Share{}, fmt.Errorf("%s=%d is outside the %d tasks from %d",
			s.indexVar, index, tasks.count, tasks.first)
	}
	return Share{Index: position + 1, Count: tasks.count}, nil
}

// customRange reads a user-defined range of task indexes, such as Slurm's --array=10-50:10. It
// rejects an irregular list such as 1,2,7, which it detects from the number of tasks or from
// index, the index of this task. The range is empty if its step is not positive.
func (s scheduler) customRange(env *envReader, index int) (indexRange, error) {
	tasks := indexRange{first: env.number(s.minVar), step: env.number(s.stepVar)}
	if env.err != nil || tasks.step < 1 {
		return tasks, env.err
	}
	tasks.count = (env.number(s.maxVar)-tasks.first)/tasks.step + 1

	countDiffers := s.countVar != "" && env.number(s.countVar) != tasks.count
	isBetweenSteps := (index-tasks.first)%tasks.step != 0
	if countDiffers || isBetweenSteps {
		return indexRange{}, fmt.Errorf(
			"the array's task numbers have no constant step; set %s and number them from %d",
			CountVariable, s.firstIndex)
	}
	return tasks, nil
}

// An indexRange describes the count task indexes first, first+step, first+2*step and so on.
type indexRange struct{ first, step, count int }

// position returns the zero-based position of index, and reports whether it is within the range.
func (r indexRange) position(index int) (int, bool) {
	if r.step < 1 || index < r.first {
		return 0, false
	}
	position := (index - r.first) / r.step
	return position, position < r.count
}

// An envReader reads numeric environment variables, and remembers the first error.
type envReader struct {
	getenv func(string) string
	err    error
}

func (r *envReader) isSet(name string) bool { return name != "" && r.getenv(name) != "" }

// number returns the value of the named variable. It sets r.err if that is not an integer.
func (r *envReader) number(name string) int {
	n, err := strconv.Atoi(r.getenv(name))
	if err != nil && r.err == nil {
		r.err = fmt.Errorf("%s=%q is not a number", name, r.getenv(name))
	}
	return n
}
