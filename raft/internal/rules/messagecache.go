package rules

import (
	"6.824/labrpc"
	"6.824/raft/rafttest/names"
)

// A messageCache decodes each distinct message only once. That saves most of the work, since most
// messages are repeated heartbeats and their replies.
type messageCache struct {
	requests map[messageKey]*request
	replies  map[messageKey]reply
}

// A messageKey identifies the content of a message.
type messageKey struct {
	method string
	hash   uint64
	// requestKind is set for replies only. The replies to a vote and to a pre-vote may have the
	// same method and the same bytes, but differ in meaning.
	requestKind names.RPC
}

// maxCachedMessages is the size at which a map of a messageCache is cleared, to bound its memory.
const maxCachedMessages = 4096

func newMessageCache() messageCache {
	return messageCache{requests: map[messageKey]*request{}, replies: map[messageKey]reply{}}
}

// request returns the request that an event carries.
func (c messageCache) request(e *labrpc.Event) *request {
	key := messageKey{method: e.Method, hash: e.Sum}
	return getOrDecode(c.requests, key, func() *request { return readRequest(e.Method, e.Body()) })
}

// reply returns the reply that an event carries, given the kind of its request.
func (c messageCache) reply(e *labrpc.Event, requestKind names.RPC) reply {
	key := messageKey{method: e.Method, hash: e.Sum, requestKind: requestKind}
	return getOrDecode(c.replies, key, func() reply { return readReply(requestKind, e.Body()) })
}

// getOrDecode returns cache[key], which it first sets to the result of decode if it is missing.
func getOrDecode[T any](cache map[messageKey]T, key messageKey, decode func() T) T {
	if message, ok := cache[key]; ok {
		return message
	}
	if len(cache) >= maxCachedMessages {
		clear(cache)
	}
	message := decode()
	cache[key] = message
	return message
}
