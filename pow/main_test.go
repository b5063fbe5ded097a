package pow_test

import (
	"os"
	"testing"

	"6.824/labrpc/labtest"
)

func TestMain(m *testing.M) { os.Exit(labtest.ParallelMain(m, suite)) }
