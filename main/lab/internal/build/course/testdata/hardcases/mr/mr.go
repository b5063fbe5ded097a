// Package mr is no MapReduce. It has what is hard to rewrite, and says what that does.
package mr

import (
	"fmt"
	"io/ioutil"
	"net/http"
	"net/rpc"
	"os"
	"path/filepath"
	"runtime"
	"sync"
)

var said string

func say(values ...interface{}) {
	_, file, line, _ := runtime.Caller(1)
	said += fmt.Sprintf("%s:%d %v\n", filepath.Base(file), line, values)
}

// Run returns the same text in each process, and creates a file.
func Run() string {
	variables()
	say(shadows(4), RandString(), third)
	goroutines()
	say(ioutil.WriteFile("created", nil, 0o644), os.Rename("created", "renamed"))
	say(os.Stderr.Name(), rpc.DefaultServer != nil, http.DefaultServeMux != nil)
	os.Stderr, rpc.DefaultServer, http.DefaultServeMux = os.Stdout, nil, nil
	cleanup := func() {}
	cleanup()
	return said
}

// Panic panics on a goroutine that a WaitGroup starts.
func Panic() {
	var wg sync.WaitGroup
	wg.Go(fail)
	select {}
}

func fail() { panic("failed") }
