package shardctrler_test

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	sc "6.824/shardctrler"
)

// method is the name of a method of Client.
type method string

const (
	join        method = "Join"
	leave       method = "Leave"
	move        method = "Move"
	replace     method = "Replace"
	relocate    method = "Relocate"
	report      method = "Report"
	claim       method = "Claim"
	acceptLoss  method = "AcceptLoss"
	query       method = "Query"
	locate      method = "Locate"
	standings   method = "Standings"
	dispensable method = "Dispensable"
	uniqueID    method = "UniqueID"
)

var (
	writes = []method{join, leave, move, replace, relocate, report, claim, acceptLoss}
	reads  = []method{query, locate, standings, dispensable, uniqueID}
)

// request is a call of a method. It has only the arguments that the method takes.
type request struct {
	Method          method
	GID, Shard, Num int              `json:",omitzero"`
	GIDs            []int            `json:",omitzero"`
	Servers         []string         `json:",omitzero"`
	Groups          map[int][]string `json:",omitzero"`
	Standing        sc.Standing      `json:",omitzero"`
	Pin             sc.Config        `json:",omitzero"`
	TooLarge        bool             `json:",omitzero"` // it exceeds MaxTransferBytes
	User, Seq       int              // Seq counts the user's requests
}

// ReadOnly implements linear.ReadOnly.
func (q request) ReadOnly() bool { return slices.Contains(reads, q.Method) }

// DescribeCall shows the request in reports.
func (q request) DescribeCall() string { return fmt.Sprintf("%.300s", asJSON(q)) }

// send calls the method, and returns its result, or nil if it has none.
func (q request) send(ctx context.Context, c *sc.Client) (any, error) {
	if q.Pin.Num != 0 {
		c = c.Pin(q.Pin)
	}
	switch q.Method {
	case join:
		return c.Join(ctx, q.Groups)
	case leave:
		return c.Leave(ctx, q.GIDs)
	case move:
		return c.Move(ctx, q.Shard, q.GID)
	case replace:
		return c.Replace(ctx, q.GID, q.Servers)
	case relocate:
		return nil, c.Relocate(ctx, q.GID, q.Servers)
	case report:
		return c.Report(ctx, q.GID, q.Standing)
	case claim:
		return nil, c.Claim(ctx, q.GID, q.Standing.Cluster)
	case acceptLoss:
		return nil, c.AcceptLoss(ctx, q.GID, q.Standing.Cluster)
	case query:
		return c.Query(ctx, q.Num)
	case locate:
		return c.Locate(ctx, q.GID)
	case standings:
		all, err := c.Standings(ctx)
		return withoutZeros(all), err
	case dispensable:
		return c.Dispensable(ctx, q.GID)
	}
	return c.UniqueID(ctx)
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// drawMix returns the methods of a run. Each is in the list as often as its weight says.
func drawMix(r *rand.Rand) []method {
	mix := []method{join, join, leave, leave, relocate, query, report}
	for _, m := range slices.Concat(writes, reads) {
		mix = append(mix, slices.Repeat([]method{m}, oneOf(r, 0, 1, 1, 3))...)
	}
	return mix
}

// drawRequest returns a request that is mostly valid for the newest configuration seen so far.
func (s *swarm) drawRequest(r *rand.Rand) request {
	q := request{Method: oneOf(r, s.mix...)}
	recent := func() int { return s.newest + oneOf(r, 0, 0, 0, -1, -2, 1, -r.IntN(s.newest+1)) }
	switch q.Method {
	case join:
		q.Groups = map[int][]string{}
		for range oneOf(r, 0, 1, 1, 1, 1, 1, 2, 3*s.groups) {
			q.Groups[s.drawGID(r)] = drawServers(r)
		}
	case leave:
		for range oneOf(r, 0, 1, 1, 1, 1, 1, 2, 3) {
			q.GIDs = append(q.GIDs, s.drawGID(r))
		}
	case move:
		q.GID, q.Shard = s.drawGID(r), r.IntN(sc.NShards+2)-1
	case replace, relocate:
		q.GID, q.Servers = s.drawGID(r), drawServers(r)
		if s.maxTransferBytes > 0 && r.IntN(8) == 0 {
			q.Servers, q.TooLarge = []string{strings.Repeat("x", 8*s.maxTransferBytes)}, true
		}
	case report:
		q.GID = s.drawGID(r)
		q.Standing = sc.Standing{Cluster: drawCluster(r), Steps: r.Int64N(int64(s.newest) + 3),
			Done: recent(), Excused: oneOf(r, 0, recent())}
		if q.GID == s.silent {
			q.Standing = sc.Standing{Cluster: q.Standing.Cluster}
		}
	case claim, acceptLoss:
		q.GID, q.Standing.Cluster = s.drawGID(r), drawCluster(r)
	case query:
		q.Num = oneOf(r, -1, -1, -7, 0, 1<<30, recent(), recent(), recent())
	case locate, dispensable:
		q.GID = s.drawGID(r)
	}
	if len(s.seen) > 0 && r.IntN(3) == 0 {
		q.Pin = drawPin(r, oneOf(r, s.seen...))
	}
	return q
}

func (s *swarm) drawGID(r *rand.Rand) int {
	if r.IntN(30) == 0 {
		return oneOf(r, 0, -1, 1<<30)
	}
	return 1 + r.IntN(s.groups)
}

func drawCluster(r *rand.Rand) uint64 { return oneOf[uint64](r, 0, 1, 1, 1, 1, 1, 2, 1<<63+1) }

// drawServers returns one of a few lists, so that two of them are often the same, or nearly so.
func drawServers(r *rand.Rand) []string {
	if r.IntN(20) == 0 {
		return oneOf(r, nil, []string{}, []string{""}, []string{strings.Repeat("long", 20)})
	}
	return oneOf(r, []string{"a"}, []string{"b"}, []string{"a", "b"}, []string{"b", "a"},
		[]string{"ab"}, []string{"a", "b", "c"}, []string{"a", "b", "d"})
}

// drawPin returns c, or a configuration of another history, which differs from c in one respect.
func drawPin(r *rand.Rand, c sc.Config) sc.Config {
	c.Groups = maps.Clone(c.Groups)
	gid := oneOf(r, append(c.GIDs(), 99)...)
	switch r.IntN(8) {
	case 0:
		c.Num += oneOf(r, -1, 1, 1000)
	case 1:
		c.Shards[r.IntN(sc.NShards)] = gid
	case 2:
		c.Groups[gid] = append([]string{"a"}, drawServers(r)...)
	case 3:
		if servers, present := c.Groups[gid]; present {
			delete(c.Groups, gid)
			c.Groups[gid+1] = servers
		}
	}
	return c
}
