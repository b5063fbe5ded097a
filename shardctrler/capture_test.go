package shardctrler_test

import (
	"testing"

	"6.824/shardctrler"
)

func init() { suite.Add(shardctrler.CaptureScenario) }

func TestCapture(t *testing.T) { suite.Test(t) }
