//go:build !linux

package usertest

import "testing"

// As skips the test, since package sameuser tells users apart only on Linux.
func As(t testing.TB, _ int, _ func()) { t.Skip("users are told apart only on Linux") }
