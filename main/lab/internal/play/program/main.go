// Program is the playgrounds' program, which lab builds for the browser and for lab replay.
package main

import (
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/play/playgrounds"
)

func main() { play.Main(play.Engine{Labs: catalog.Labs, Playgrounds: playgrounds.All}) }
