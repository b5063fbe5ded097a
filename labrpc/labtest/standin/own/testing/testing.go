// Package testing replaces the standard package testing in a course repository's tests, when
// [own.Run] runs them in the simulator. This package is not a stable API.
package testing

import (
	"testing"

	"6.824/labrpc/labtest/standin/own"
)

// T replaces [testing.T] with a type that reports failures to the simulator.
type T = own.T

// Aliases for the standard types that need no replacement.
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

// The standard functions that need no replacement.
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

// TB is the subset of [testing.TB] that tests and their helpers commonly use.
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

// Short always returns false, since long tests are cheap in virtual time.
func Short() bool { return false }

// Verbose always returns false.
func Verbose() bool { return false }

// Testing always returns true.
func Testing() bool { return true }
