package shardkv_test

import (
	"testing"

	"6.824/shardkv"
)

func init() { suite.Add(shardkv.CaptureScenario) }

func TestCapture(t *testing.T) { suite.Test(t) }
