package pow

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// onLateRig is onRig for a node whose clock is a day behind the blocks m1 to m6. warned returns
// how often the node has logged a warning about a peer's blocks.
func onLateRig(t *testing.T, limits Limits, f func(r *rig, warned func(peer string) int)) {
	var log bytes.Buffer
	logger := slog.New(slog.NewTextHandler(&log, nil))
	onRig(t, Config{Ahead: -24 * time.Hour, Limits: limits, Logger: logger}, func(r *rig) {
		r.branch("m", "g", 6)
		f(r, func(peer string) int {
			r.ignore()
			return strings.Count(log.String(), "from="+peer+" ")
		})
	})
}

func TestEveryPathWarnsOfAWrongClock(t *testing.T) {
	for name, c := range map[string]struct {
		limits Limits
		show   func(*puppet)
	}{
		"announcement": {show: func(a *puppet) { a.announce("m1") }},
		"headers":      {show: func(a *puppet) { a.sendHeaders("m1 m2") }},
		"presync": {Limits{MinWork: workAt(6)}, func(a *puppet) {
			a.sendHeaders("m1 m2 m3 m4")
			a.sendHeaders("m5 m6")
			a.sendHeaders("m1 m2 m3 m4")
		}},
	} {
		onLateRig(t, c.limits, func(r *rig, warned func(string) int) {
			c.show(r.add("a"))
			require.Equal(r, 1, warned("a"), name)
			require.Len(r, r.events, 1, name)
			require.Equal(r, Refused, r.events[0].Kind, name)
			require.ErrorIs(r, r.events[0].Err, consensus.ErrTimeTooNew, name)
		})
	}
}

// A block must be dated after the chain, so a node whose clock was set back refuses its own.
func TestMinerWarnsOfAChainAheadOfItsClock(t *testing.T) {
	onLateRig(t, Limits{}, func(r *rig, warned func(string) int) {
		r.do(func() { r.n.cfg.Ahead = 0 })
		r.give("m1")
		r.do(func() { r.n.cfg.Ahead = -time.Hour })
		for range 3 {
			_, err := r.n.Generate(r.Context(), ledger.Key{})
			require.ErrorIs(r, err, consensus.ErrTimeTooNew)
			require.Equal(r, 1, warned("node"))
			r.sleep(clockWarningInterval)
		}
	})
}

func TestClockWarningIsRepeatedOnlyAfterAQuietTime(t *testing.T) {
	onLateRig(t, Limits{}, func(r *rig, warned func(string) int) {
		a := r.join("a")
		for range 4 {
			r.sleep(clockQuietTime - time.Second)
			a.announce("m1")
			require.Equal(r, 1, warned("a"))
		}
		r.sleep(clockQuietTime)
		a.announce("m1")
		require.Equal(r, 2, warned("a"))
	})
}

func TestClockWarningCannotBeFloodedOrUsedUp(t *testing.T) {
	onLateRig(t, Limits{}, func(r *rig, warned func(string) int) {
		a := r.join("a")
		r.n.Announce(&AnnounceArgs{From: "a", Header: r.encodeHeaders("m1")})
		require.Zero(r, warned("a"), "a stranger has used the peer's name")
		for range 5 {
			r.join("b").announce("m1")
			require.NoError(r, r.n.RemovePeer("b"))
		}
		a.announce("m1")
		require.Equal(r, []int{0, 1}, []int{warned("a"), warned("b")})
		r.sleep(clockWarningInterval)
		a.announce("m1")
		require.Equal(r, 1, warned("a"))
	})
}
