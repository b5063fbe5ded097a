// Package generals, for study, solves the problem of the Byzantine generals (Lamport, Shostak,
// Pease: "The Byzantine Generals Problem", 1982). This package is not a stable API. A commander
// sends an order to its lieutenants, and some of the generals are traitors. Two conditions must
// hold (§1):
//
//   - IC1: all loyal lieutenants obey the same order.
//   - IC2: if the commander is loyal, every loyal lieutenant obeys the order that it sends.
//
// Rounds are synchronous: what is sent in a round arrives in it, and silence means RETREAT. In
// each battle another general commands.
//
//   - §2, impossibility: three.go refutes every two-round algorithm for three generals, one of
//     them a traitor. betrayal.go tries everything that a traitor can do to OM(1), which is in
//     vain if there are four generals.
//   - §3, oral messages: oral.go is OM(m), for more than 3m generals.
//   - §4, signed messages: signed.go is SM(m), for any number of generals.
//   - general.go is what both have in common: rounds, battles, and whom a message may have passed.
//   - two.go is an older problem, Gray's two generals: both are loyal, but messengers get lost,
//     and no number of confirmations is enough.
//
// It takes m+1 rounds to tolerate m traitors. Without traitors a decision among n generals takes
// (n-1) + (n-1)(n-2) + … messages, m+1 terms, with oral messages: 9 for n = 4 and m = 1, 156 for 7
// and 2, 3,609 for 10 and 3. With signatures it takes (n-1)².
//
// Left out are missing communication paths (§5). That the receiver of an oral message knows its
// sender (A2) is taken for granted; on a real network it needs message authentication codes.
package generals
