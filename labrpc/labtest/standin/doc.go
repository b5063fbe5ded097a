// Package standin groups replacements for packages that the code under test uses. The lab command
// substitutes them in its own copy of that code, so that a program written for real time runs in
// virtual time, and is reproducible from a seed. This package is not a stable API.
//
//	sync      replaces sync, with locks that let virtual time advance
//	deadlock  replaces github.com/sasha-s/go-deadlock, with the same locks
//	rand      replaces crypto/rand, with seeded numbers
//	rand2     replaces math/rand/v2, with seeded numbers
//	clock     adjusts sleeps, clock readings and busy loops for virtual time
//	printed   copies the code's output into the trace
//	own       replaces testing, labrpc and porcupine, to run a repository's own tests
package standin
