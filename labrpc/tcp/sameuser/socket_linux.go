package sameuser

import (
	"encoding/binary"
	"fmt"
	"math"
	"net/netip"
	"os"
	"syscall"
)

// The messages and numbers of sock_diag(7). Unlike a search in /proc/net/tcp, a request for one
// socket takes the same time however many there are.

const (
	sockDiagByFamily = 20 // the type of both messages
	loopbackIndex    = 1  // of the interface, in every network namespace
)

// States of a TCP socket.
const (
	established = 1
	synReceived = 3
	finWait1    = 4
	finWait2    = 5
	listening   = 10
)

// socketID is struct inet_diag_sockid. Ports and addresses are big-endian.
type socketID struct {
	LocalPort, RemotePort [2]byte
	Local, Remote         [16]byte
	Interface             uint32
	Cookie                uint64
}

// request is struct inet_diag_req_v2, with its header.
type request struct {
	Header           syscall.NlMsghdr
	Family, Protocol uint8
	_                [2]uint8
	States           uint32
	ID               socketID
}

// socket is struct inet_diag_msg.
type socket struct {
	Family, State uint8
	_             [2]uint8
	ID            socketID
	_             [3]uint32
	UID, Inode    uint32
}

// findSocket returns the TCP socket of this network namespace that has these addresses, or else
// the one that listens on local. The error is ENOENT if there is neither.
func findSocket(local, remote netip.AddrPort) (s socket, err error) {
	r := request{Family: syscall.AF_INET6, Protocol: syscall.IPPROTO_TCP, States: math.MaxUint32}
	r.Header = syscall.NlMsghdr{Len: uint32(binary.Size(r)), Type: sockDiagByFamily,
		Flags: syscall.NLM_F_REQUEST}
	if local.Addr().Is4() {
		r.Family = syscall.AF_INET // this also finds IPv6 sockets with IPv4-mapped addresses
	}
	binary.BigEndian.PutUint16(r.ID.LocalPort[:], local.Port())
	binary.BigEndian.PutUint16(r.ID.RemotePort[:], remote.Port())
	copy(r.ID.Local[:], local.Addr().AsSlice())
	copy(r.ID.Remote[:], remote.Addr().AsSlice())
	r.ID.Interface = loopbackIndex
	r.ID.Cookie = math.MaxUint64 // any
	message, err := binary.Append(nil, binary.NativeEndian, r)
	if err != nil {
		return s, err
	}
	reply, err := askKernel(message)
	if err != nil {
		return s, err
	}
	_, err = binary.Decode(reply, binary.NativeEndian, &s)
	return s, err
}

// askKernel sends a message, and returns the body of the reply.
func askKernel(message []byte) ([]byte, error) {
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC,
		syscall.NETLINK_INET_DIAG)
	if err != nil {
		return nil, os.NewSyscallError("sock_diag", err)
	}
	defer syscall.Close(fd)
	kernel := &syscall.SockaddrNetlink{Family: syscall.AF_NETLINK}
	if err := syscall.Sendto(fd, message, 0, kernel); err != nil {
		return nil, os.NewSyscallError("sock_diag", err)
	}
	// The kernel has replied by now. Only privileged processes could send to this socket, too.
	buf := make([]byte, 1024)
	n, _, err := syscall.Recvfrom(fd, buf, syscall.MSG_DONTWAIT)
	if err != nil {
		return nil, os.NewSyscallError("sock_diag", err)
	}
	replies, err := syscall.ParseNetlinkMessage(buf[:n])
	if err != nil || len(replies) != 1 || len(replies[0].Data) < 4 {
		return nil, fmt.Errorf("sock_diag: malformed reply of %d bytes", n)
	}
	body := replies[0].Data
	if replies[0].Header.Type == syscall.NLMSG_ERROR {
		errno := syscall.Errno(-binary.NativeEndian.Uint32(body))
		return nil, os.NewSyscallError("sock_diag", errno)
	}
	return body, nil
}
