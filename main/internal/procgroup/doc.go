// Package procgroup ends a child process together with the processes that it has started, on
// systems that have process groups.
package procgroup
