//go:build !linux

package sameuser

import "net"

func check(net.Conn) error { return nil }

func canCheck(net.Listener) error { return nil }
