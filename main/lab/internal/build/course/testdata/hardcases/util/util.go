// Package util has variables that another package uses.
package util

// Order says in which order things were initialized.
var Order []string

// Count is changed by each process.
var Count = Note("util.Count", 1)

// Settings is nil until init has run.
var Settings *struct{ Level int }

func init() { Settings = &struct{ Level int }{Note("util.init", 3)} }

// Note adds to Order, and returns n.
func Note(what string, n int) int {
	Order = append(Order, what)
	return n
}
