// Package witness has the tests of the tester. Each kind of fault breaks a small node, each way in
// which a run can end gives a true report, and the checker of histories agrees with brute force.
package witness
