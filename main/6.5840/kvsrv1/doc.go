// Package kvsrv is a key/value store on a single server, the course's second lab since 2025. The
// network loses requests and replies, and yet no put happens twice.
//
// The trick is a version: the number of times that a key was written. A put names the version that
// it replaces, and the server refuses any other. So a client may send a put as often as it likes,
// and the server need not remember who has sent what. The price is that a client whose first reply
// was lost can't know whether it was its own put that changed the version. Then [Clerk.Put]
// returns ErrMaybe, and the application decides what to do; package lock shows how.
//
// Package srvtest is the suite. Below it is tinysrv, the same store as a student might write it,
// with the mistakes that students make.
package kvsrv
