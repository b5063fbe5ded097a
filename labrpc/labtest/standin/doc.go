// Package standin, for adapters, holds the packages that lab puts into its copy of the code under
// test, so that code written for real time runs in virtual time and follows from a seed.
//
//	sync      locks that let virtual time pass
//	deadlock  the same for github.com/sasha-s/go-deadlock
//	rand      crypto/rand, seeded
//	rand2     math/rand/v2, seeded
//	clock     timers, readings of the clock, and busy loops
//	printed   what the code prints
//	own       testing, labrpc and porcupine, for a repository's own tests
package standin
