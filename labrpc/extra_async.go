package labrpc

// Go is like [ClientEnd.Do] but does not wait. When the call is over, it calls done once, with the
// result of Do. Args are encoded before Go returns; reply must not be used before done is called.
// Done runs on another goroutine and must not block. If done is nil, reply is left as it is; a
// [Network] still counts the call and carries its reply.
//
// Go sends the requests of one end in the order of its calls. In a simulation, these must
// therefore not race with each other; if they do, use [ClientEnd.Begin].
func (e *ClientEnd) Go(svcMeth string, args, reply any, done func(error)) {
	if e.remote != nil {
		e.carry(svcMeth, args, reply, done)
		return
	}
	c := e.newAsyncCall(svcMeth, reply, done)
	c.turn = e.async.Add(1)
	e.net.send(c, args)
}

// Begin is like [ClientEnd.Go] for goroutines that race with each other. In a simulation, it
// orders simultaneous calls by content, as Do does.
func (e *ClientEnd) Begin(svcMeth string, args, reply any, done func(error)) {
	if e.remote != nil {
		e.carry(svcMeth, args, reply, done)
		return
	}
	e.net.send(e.newAsyncCall(svcMeth, reply, done), args)
}

// newAsyncCall returns a call of Go or Begin.
func (e *ClientEnd) newAsyncCall(svcMeth string, reply any, done func(error)) *call {
	c := e.net.spare.get()
	c.end, c.method = e, svcMeth
	c.replyDest, c.done = reply, done
	if done == nil {
		c.done = func(error) {}
		c.ignoresReply = true
	}
	return c
}

// Send sends a one-way message to the server's method "Service.Method" and does not wait.
// Protocols such as gossip and PBFT use it.
//
// The message is subject to the same faults and hooks as the request of a call, but nothing comes
// back: the sender does not learn whether it arrived once, twice or never. Its handler is a
// func(args *T). Send also reaches a handler with a reply, which is discarded. The reverse is an
// error: a [ClientEnd.Call] to a handler without a reply fails with [ErrNoMethod]. Mistakes such
// as an unknown method go to [Options].Undeliverable, since nobody waits for an error.
//
// Args are encoded before Send returns. An end sends its messages in the order of the calls of
// Send and [ClientEnd.Go]; in a simulation, these must therefore not race with each other. After
// [Network.Hangup] or [Network.Cleanup], Send does nothing.
func (e *ClientEnd) Send(svcMeth string, args any) {
	if e.remote != nil {
		e.carry(svcMeth, args, nil, nil)
		return
	}
	n, c := e.net, &call{end: e, method: svcMeth}
	c.encode(args)
	c.turn = e.async.Add(1)
	n.sends.Add(1)
	n.bytes.Add(int64(len(c.request.payload)))
	if err := c.request.err; err != nil {
		n.options.Undeliverable(c.failure(err))
	} else {
		n.driver.postRequest(c)
	}
}
