package raft

import "testing"

func TestOfTheCourse(t *testing.T) { t.Fatal("lab must not run the repository's own tests") }
