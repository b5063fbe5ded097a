// Package own has moved.
//
// Deprecated: Use 6.824/labrpc/labtest/standin/own.
package own

import (
	"testing"

	moved "6.824/labrpc/labtest/standin/own"
)

type (
	Network = moved.Network
	T       = moved.T
	Test    = moved.Test
)

func MakeNetwork() *Network { return moved.MakeNetwork() }

func InRealTime(f func()) { moved.InRealTime(f) }

func Run(t *testing.T, suite string, tests []Test) { moved.Run(t, suite, tests) }

func Fatalf(format string, args ...any) { moved.Fatalf(format, args...) }

func Fatalln(args ...any) { moved.Fatalln(args...) }

func Fatal(args ...any) { moved.Fatal(args...) }

func Exit(code int) { moved.Exit(code) }
