package mr

// This file is like the tester's that the package has since 2026.

import "os/exec"
import (
	"strings"
	"testing"
)

func RandString() string { return repeated("r") }

func repeated(s string) string { return strings.Repeat(s, 3) }

func cleanup() { find(nil) }

func find(t *testing.T) { t.Log(exec.Command("find")) }
