package srvtest

import (
	"strings"
	"time"

	"6.5840/internal/bound"
	memory2025 "6.5840/kvsrv1/srvtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

var serverForgetsOldReplies = checks.Add(sim.Check{
	Name: "a server forgets what nobody asks for again",
	Kind: contract.Space,
})

// memory returns the course's scenarios of a server that must not remember much. The course looks
// at the heap; we add up what the server holds, which is always the same.
func memory() []scenario {
	const (
		size = 100_000 // of a value
		own  = 10_000  // what a server may hold beside values
	)
	large := strings.Repeat("x", size)
	many := func(what string, perClient int, ask func(*client)) func(*clients) {
		return func(c *clients) {
			const n = 1000
			first := c.client()
			c.expect(func() { first.put("k", "") })
			before := c.size()
			bound.LocalLinks(c.suite, c.World)
			var took time.Duration
			for range n {
				k := c.client()
				c.expect(func() {
					began := c.Now()
					ask(k)
					took += c.Now() - began
				})
			}
			c.holds(before+perClient*n, "after each of %d clients has %s", n,
				contract.Term(what))
			bound.CheckPace(c.suite, c.World, 100_000, took/n)
		}
	}
	return []scenario{
		{Name: "TestMemGet2", Course: true, Doc: "a value that was read and replaced is gone",
			Parts: frugality, Run: func(c *clients) {
				c.Unreliable(true)
				a := c.client()
				b := c.client()
				c.expect(func() { a.put("k", large); a.get("k"); b.get("k"); a.put("k", "0") })
				c.holds(size, "when a value of %d bytes was read, and replaced by a short one",
					size)
			}},
		{Name: "TestMemPut2", Course: true, Doc: "a value that was replaced is gone",
			Parts: frugality, Run: func(c *clients) {
				a := c.client()
				b := c.client()
				c.expect(func() { a.put("k", large); b.put("k", "") })
				c.holds(size, "when a value of %d bytes was replaced by an empty one", size)
			}},
		{Name: "TestMemAppend2", Course: true, Parts: frugality,
			Doc: "of two appends, the server keeps the value and one old value",
			Run: func(c *clients) {
				a := c.client()
				b := c.client()
				c.expect(func() { a.append("k", large); b.append("k", strings.ToUpper(large)) })
				c.holds(3*size+own, "after two appends of %d bytes each", size)
			}},
		{Name: "TestMemManyAppends", Course: true, Parts: frugality,
			Doc: "the server does not keep the replies to earlier appends",
			Run: func(c *clients) {
				const n, each = 150, 1000 // as long as the course's, so the bound allows as much
				k := c.client()
				c.expect(func() {
					for range n {
						k.append("k", k.value()+strings.Repeat("x", each))
					}
				})
				c.holds(3*n*(each+10), "after %d appends of %d bytes each", n, each)
			}},
		{Name: "TestMemPutManyClients", Course: true, Parts: frugality,
			Doc: "the server keeps at most 200 bytes for each client that has put",
			Run: many("put once", 200, func(k *client) { k.put("k", k.value()+large[:1000]) })},
		{Name: "TestMemGetManyClients", Course: true, Parts: frugality,
			Doc: "the server keeps nothing for clients that only read",
			Run: many("read once", 10, func(k *client) { k.get("k") })},
	}
}

// size returns how many bytes the server holds.
func (c *clients) size() int { return memory2025.SizeOf(c.server) }

// holds checks that the server holds no more than most bytes; when says after what.
func (c *clients) holds(most int, when string, args ...any) {
	if now := c.size(); now > most {
		c.FailAndExit(serverForgetsOldReplies,
			"%s, the server holds %d bytes, and %d are enough.", contract.Say(when, args...), now,
			most)
	}
}
