package sameuser

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/user"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
)

// everybody is the value of [Variable] that turns the check off.
const everybody = "all"

func check(c net.Conn) error {
	if os.Getenv(Variable) == everybody {
		return nil
	}
	trusted, err := trustedUsers()
	if err != nil {
		return err
	}
	uid, err := otherEnd(c)
	if err != nil || slices.Contains(trusted, uid) {
		return err
	}
	return fmt.Errorf("user %s does not trust user %s (see %s)",
		nameOf(uint32(os.Geteuid())), nameOf(uid), Variable)
}

func canCheck(l net.Listener) error {
	if os.Getenv(Variable) == everybody {
		return nil
	}
	if _, err := trustedUsers(); err != nil {
		return err
	}
	addr := addrPort(l.Addr())
	s, err := findSocket(addr, netip.AddrPortFrom(addr.Addr(), 0))
	if err != nil {
		return unknownUser(err)
	}
	_, err = s.owner()
	return err
}

// trustedUsers returns the IDs of this process's user, of root, and of the users in [Variable].
// Root can read the process's memory and files anyway.
func trustedUsers() ([]uint32, error) {
	trusted := []uint32{uint32(os.Geteuid()), 0}
	for name := range strings.FieldsSeq(strings.ReplaceAll(os.Getenv(Variable), ",", " ")) {
		uid, err := strconv.ParseUint(name, 10, 32)
		if err != nil {
			var u *user.User
			if u, err = user.Lookup(name); err == nil {
				uid, err = strconv.ParseUint(u.Uid, 10, 32)
			}
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", Variable, err)
		}
		trusted = append(trusted, uint32(uid))
	}
	return trusted, nil
}

// nameOf returns the name of a user, or else the ID.
func nameOf(uid uint32) string {
	id := strconv.FormatUint(uint64(uid), 10)
	if u, err := user.LookupId(id); err == nil {
		return u.Username
	}
	return id
}

// otherEnd returns the user who owns the other end of a connection.
func otherEnd(c net.Conn) (uid uint32, err error) {
	s, err := findSocket(addrPort(c.RemoteAddr()), addrPort(c.LocalAddr()))
	// The data of a connection that was reset can still be read, while another user's connection
	// already has its addresses. An empty write fails after a reset, and must follow the search.
	if _, err := c.Write(nil); err != nil {
		return 0, errClosed
	}
	if err != nil {
		return 0, unknownUser(err)
	}
	hasFile := s.Inode != 0 // without one, the kernel may call the owner root
	switch s.State {
	case established, synReceived:
		if !hasFile {
			return 0, errNotAccepted
		}
	case finWait1, finWait2: // with a file, it has only stopped sending
		if !hasFile {
			return 0, errClosed
		}
	case listening: // the kernel's answer if no connection has the addresses
		return 0, unknownUser(syscall.ENOENT)
	default:
		return 0, errClosed
	}
	return s.owner()
}

// addrPort returns a TCP address, in which an IPv4-mapped one is IPv4. Other addresses yield the
// zero value, which no socket has.
func addrPort(addr net.Addr) netip.AddrPort {
	parsed, _ := netip.ParseAddrPort(addr.String())
	return netip.AddrPortFrom(parsed.Addr().Unmap(), parsed.Port())
}

// owner returns the user who owns a socket that has a file.
func (s socket) owner() (uid uint32, err error) {
	if shared, ok := sharedID(); ok && s.UID == shared {
		reason := fmt.Errorf("all users outside this namespace have the ID %d", shared)
		return 0, unknownUser(reason)
	}
	return s.UID, nil
}

// sharedID returns the ID under which this process sees all users that its user namespace does not
// map, if there are any: see user_namespaces(7).
var sharedID = sync.OnceValues(func() (uint32, bool) {
	mapping, err := os.ReadFile("/proc/self/uid_map")
	mapsAll := slices.Equal(strings.Fields(string(mapping)), []string{"0", "0", "4294967295"})
	if mapsAll || errors.Is(err, os.ErrNotExist) { // the kernel may have no user namespaces
		return 0, false
	}
	var id uint32 = 65534 // the kernel's default
	setting, _ := os.ReadFile("/proc/sys/kernel/overflowuid")
	_, _ = fmt.Sscan(string(setting), &id)
	return id, true
})

func unknownUser(reason error) error {
	if errors.Is(reason, syscall.ENOENT) {
		reason = errors.New("the kernel finds no such socket")
	}
	return fmt.Errorf("can't tell which user is at the other end: %w; %s=%s trusts everybody",
		reason, Variable, everybody)
}
