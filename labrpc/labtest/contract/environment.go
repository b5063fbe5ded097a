package contract

// This file names the environment variables with which a tool configures a test binary.

// FirstRuleVariable, if not empty, ends every run at its first failed check. By default, a run of
// one of the MIT course's tests continues after failing a check that the original test does not
// make.
const FirstRuleVariable = "LAB_FIRST_RULE"

// ImpatientVariable, if not empty, ends a run early when a client has waited for several seconds
// while no fault was active. The failure report can then show what the client is waiting for. The
// variable applies only if the run records a trace and the lab command has instrumented the code.
const ImpatientVariable = "LAB_IMPATIENT"

// ExactVariable names the environment variable that, if not empty, makes the test binary use
// -test.run exactly as given. By default, the binary translates the test names used in a course
// assignment to the names of its own test functions.
const ExactVariable = "LAB_EXACT_NAMES"

// NumberVariable names the environment variable that overrides the lab's number. The course
// numbers its labs differently in different years: Raft may be lab 2 or lab 3. If the variable is
// set, reports, commands and file names show test names with that number. JSON results, traces and
// saved failures keep the original names.
const NumberVariable = "LAB_NUMBER"
