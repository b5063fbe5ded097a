// Package overload tests the references under heavy loads, in virtual time. It has only tests:
//
//   - the four references on Raft get ten times the load that they can take. Packages mr and pow
//     each have a TestOverload of their own;
//   - a service with default settings gets a grid of loads, and must reach a floor in each cell;
//   - a MapReduce job must get faster with more workers.
package overload
