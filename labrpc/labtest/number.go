package labtest

import (
	"os"

	"6.824/labrpc/labtest/contract"
)

// inYear returns the name of a scenario as the learner knows it.
func inYear(name string) string {
	return contract.Renumbered(name, os.Getenv(contract.NumberVariable))
}
