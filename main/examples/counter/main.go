// Counter is a replicated counter on TCP and real files. It survives kill -9 of any or all of its
// servers, and answers while a majority runs:
//
//	go build ./main/examples/counter
//	./counter -serve 0 & ./counter -serve 1 & ./counter -serve 2 &
//	./counter -add 5
//	kill -9 %1
//	./counter
//
// The service is in counter.go. machine_test.go tests its state machine in one call, and
// sim_test.go shows how to write a scenario of your own.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"path/filepath"
	"strconv"
	"strings"
)

func main() {
	me := flag.Int("serve", -1, "run the server with this `number`, from 0, instead of a client")
	n := flag.Int("add", 0, "add this `number` before printing the total")
	dir := flag.String("dir", "counter-data", "the `folder` in which servers keep their files")
	addrs := flag.String("servers", strings.Join(counter.Addrs, ","), "`addresses`")
	flag.Parse()
	if *me < -1 || flag.NArg() > 0 {
		log.Fatal("usage: counter -serve NUMBER, or counter [-add N]")
	}
	counter.Addrs = strings.Split(*addrs, ",")
	if *me >= 0 {
		log.Fatal(serve(context.Background(), *me, filepath.Join(*dir, strconv.Itoa(*me))))
	}
	sum, err := add(context.Background(), *n)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(sum)
}
