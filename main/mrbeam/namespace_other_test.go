//go:build !linux

package main

import (
	"errors"
	"os/exec"
)

var errNoNamespaces = errors.New("only Linux has namespaces")

func rerunIsolated() error  { return errNoNamespaces }
func enableLoopback() error { return errNoNamespaces }
func hide(string) error     { return errNoNamespaces }

func giveOwnNetwork(*exec.Cmd) {}
