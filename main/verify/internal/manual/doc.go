// Package manual has only tests. They run the commands of go test and lab that the READMEs, the
// tours and the manual show, in all languages.
//
// The file testdata/commands.yaml says how to run each command, or why it is not run. The quick
// tier checks that it lists exactly the commands of the pages, and the long tier runs them.
package manual
