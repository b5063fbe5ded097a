// Package tester starts, stops and connects the servers and clients of a test, as the course's
// package of that name does, on our network.
//
// A [Config] has groups of servers ([ServerGrp]), numbered from [GRP0], and clients ([Clnt]). A
// function [FstartServer] makes the services of a server each time that it starts. A server that
// was shut down keeps what its [Persister] had at that moment.
//
// The functions whose names begin with Annotate add what happens to the page that a failed test
// leaves behind.
package tester
