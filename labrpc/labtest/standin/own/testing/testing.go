// Package testing, for adapters, replaces the standard library's in the tests that [own.Run] runs.
package testing

import (
	"testing"

	"6.824/labrpc/labtest/standin/own"
)

// A T is a test.
type T = own.T

// These need no stand-in.
type (
	B                  = testing.B
	F                  = testing.F
	M                  = testing.M
	PB                 = testing.PB
	BenchmarkResult    = testing.BenchmarkResult
	Cover              = testing.Cover
	CoverBlock         = testing.CoverBlock
	InternalBenchmark  = testing.InternalBenchmark
	InternalExample    = testing.InternalExample
	InternalFuzzTarget = testing.InternalFuzzTarget
	InternalTest       = testing.InternalTest
)

// The functions that know no T.
var (
	AllocsPerRun  = testing.AllocsPerRun
	Benchmark     = testing.Benchmark
	CoverMode     = testing.CoverMode
	Coverage      = testing.Coverage
	Init          = testing.Init
	Main          = testing.Main
	MainStart     = testing.MainStart
	RegisterCover = testing.RegisterCover
	RunBenchmarks = testing.RunBenchmarks
	RunExamples   = testing.RunExamples
	RunTests      = testing.RunTests
)

// TB has what tests and helpers call.
type TB interface {
	Cleanup(func())
	Error(args ...any)
	Errorf(format string, args ...any)
	Fail()
	FailNow()
	Failed() bool
	Fatal(args ...any)
	Fatalf(format string, args ...any)
	Helper()
	Log(args ...any)
	Logf(format string, args ...any)
	Name() string
	Skip(args ...any)
	TempDir() string
}

// Short reports that tests need not be short.
func Short() bool { return false }

// Verbose reports that nobody reads what tests print.
func Verbose() bool { return false }

// Testing reports that this is a test.
func Testing() bool { return true }
