package rsm

// This file implements Config.CaptureChanged. In a simulation, encoding takes no time, so nothing
// is applied meanwhile, and a Capture that shares memory with the live state would go unnoticed.

const (
	auditEvery   = 16       // entries; each replica checks other ones
	largestAudit = 32 << 10 // bytes; small states show the same mistakes
	auditRepeats = 64       // encodings of one state that must agree before a difference counts
)

// auditCapture is called before the entry at index is applied, and check afterwards. They capture
// the state twice, and encode one copy before the entry and the other after it. As in any run, the
// machine has only one captured state at a time.
func (s *Server[Op, Result]) auditCapture(index int) (check func()) {
	if s.config.CaptureChanged == nil || (index+s.config.Me)%auditEvery != 0 ||
		s.config.MaxRaftState <= 0 || s.inV1 || s.unstable || s.saving.Load() ||
		s.logGrowth+int(s.lastSize.Load()) > largestAudit {
		return noCheck
	}
	before := s.checksum(s.freeze())
	sessions, state, err := s.freeze()
	return func() {
		if s.checksum(sessions, state, err) == before || s.stopped() {
			return
		}
		now := s.checksum(s.freeze())
		for range auditRepeats {
			if s.unstable = s.checksum(s.freeze()) != now; s.unstable {
				return
			}
		}
		s.config.CaptureChanged(index)
	}
}

func noCheck() {}

// checksum encodes the result of freeze. It stops at an error, which a real snapshot reports.
func (s *Server[Op, Result]) checksum(sessions *Sessions[Result], state captured,
	err error) (sum byteSum) {
	if err != nil {
		return 0
	}
	b, _, _ := envelope(s.formats.header(), machineType{}, sessions, 0)
	_, _ = sum.Write(b)
	_ = catchPanic(func() error {
		_, write, err := state()
		if err != nil {
			return err
		}
		return write(&sum)
	})
	return sum
}

// A byteSum is a checksum that ignores the order of the bytes, since gob encodes a map in any
// order.
type byteSum uint64

func (sum *byteSum) Write(b []byte) (int, error) {
	total := *sum
	for _, c := range b {
		x := byteSum(c) + 1
		total += x * x * x * x * x // so that changes to several bytes rarely cancel out
	}
	*sum = total
	return len(b), nil
}
