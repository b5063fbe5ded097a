// Package contract defines the data exchanged between test binaries built on labtest and the
// programs that run them, such as the lab command. This package is not a stable API.
//
// With the flag -lab.list, a test binary prints one [Scenario] per line, in JSON. With
// -lab.results, it writes one [Result] per run. The result of a failed run includes a [Report].
// Each text in a report is a [Message], which can be translated when it is shown.
package contract
