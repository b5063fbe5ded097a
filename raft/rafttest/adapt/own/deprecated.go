// Package own, for adapters, has moved.
//
// Deprecated: Use 6.824/labrpc/labtest/standin/own.
package own

import (
	"testing"

	"6.824/labrpc"
	moved "6.824/labrpc/labtest/standin/own"
)

type Network moved.Network

func MakeNetwork() *Network { return (*Network)(moved.MakeNetwork()) }

func (n *Network) MakeEnd(name any) *labrpc.ClientEnd { return (*moved.Network)(n).MakeEnd(name) }

func (n *Network) AddServer(name any, s *labrpc.Server) { (*moved.Network)(n).AddServer(name, s) }

func (n *Network) Cleanup() { (*moved.Network)(n).Cleanup() }

type T struct{ *moved.T }

func (t *T) Run(name string, f func(*T)) bool {
	return t.T.Run(name, func(t *moved.T) { f(&T{t}) })
}

type Test struct {
	Name, Doc, Skip string
	Func            func(*T)
}

func InRealTime(f func()) { moved.InRealTime(f) }

func Run(t *testing.T, suite string, tests []Test) {
	var all []moved.Test
	for _, test := range tests {
		all = append(all, moved.Test{Name: test.Name, Doc: test.Doc, Skip: test.Skip,
			Func: func(t *moved.T) { test.Func(&T{t}) }})
	}
	moved.Run(t, suite, all)
}

func Fatalf(format string, args ...any) { moved.Fatalf(format, args...) }

func Fatalln(args ...any) { moved.Fatalln(args...) }

func Fatal(args ...any) { moved.Fatal(args...) }

func Exit(code int) { moved.Exit(code) }
