// Program runs the playground engine with the reference implementations. The lab command compiles
// it to WebAssembly for the website, and natively for "lab replay".
package main

import (
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/play/playgrounds"
)

func main() {
	play.Main(play.Engine{Labs: catalog.Labs, Playgrounds: playgrounds.All})
}
