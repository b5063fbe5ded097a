package mr

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"io"
	"io/ioutil"
	"log"
	"net/rpc"
	"os"
	"sort"
	"time"
)

type KeyValue struct {
	Key   string
	Value string
}

// Together, these make the names of temporary files unique.
var (
	pid     = os.Getpid()
	created int
)

func ihash(key string) int {
	h := fnv.New32a()
	h.Write([]byte(key))
	return int(h.Sum32() & 0x7fffffff)
}

func Worker(mapf func(string, string) []KeyValue, reducef func(string, []string) string) {
	for {
		var task Task
		if !call("Coordinator.Ask", &AskArgs{pid}, &task) {
			return
		}
		switch task.Phase {
		case Map:
			doMap(task, mapf)
		case Reduce:
			doReduce(task, reducef)
		case Wait:
			time.Sleep(500 * time.Millisecond)
		case Exit:
			return
		}
	}
}

func doMap(task Task, mapf func(string, string) []KeyValue) {
	contents, err := ioutil.ReadFile(task.File)
	check(err)
	buckets := make([][]KeyValue, task.Reduces)
	for _, pair := range mapf(task.File, string(contents)) {
		r := ihash(pair.Key) % task.Reduces
		buckets[r] = append(buckets[r], pair)
	}
	for r, bucket := range buckets {
		part := temporary(intermediate(task.Number, r))
		encoder := json.NewEncoder(part)
		for _, pair := range bucket {
			check(encoder.Encode(pair))
		}
		commit(part, intermediate(task.Number, r))
	}
	report(task)
}

func doReduce(task Task, reducef func(string, []string) string) {
	values := map[string][]string{}
	for m := 0; m < task.Maps; m++ {
		in, err := os.Open(intermediate(m, task.Number))
		check(err)
		for decoder := json.NewDecoder(in); ; {
			var pair KeyValue
			if err = decoder.Decode(&pair); err != nil {
				break
			}
			values[pair.Key] = append(values[pair.Key], pair.Value)
		}
		if in.Close(); err != io.EOF {
			log.Fatal(err)
		}
	}
	var keys []string
	for key := range values {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	name := fmt.Sprint("mr-out-", task.Number)
	out := temporary(name)
	for _, key := range keys {
		_, err := fmt.Fprintf(out, "%v %v\n", key, reducef(key, values[key]))
		check(err)
	}
	commit(out, name)
	report(task)
}

func intermediate(m, r int) string { return fmt.Sprintf("mr-%d-%d", m, r) }

// temporary creates the file that will get a name once it is whole.
func temporary(name string) *os.File {
	created++
	f, err := os.Create(fmt.Sprintf("tmp-%d-%d-%s", pid, created, name))
	check(err)
	return f
}

func commit(f *os.File, name string) {
	check(f.Close())
	check(os.Rename(f.Name(), name))
}

func report(task Task) {
	call("Coordinator.Report", &ReportArgs{task.Phase, task.Number}, &ReportReply{})
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// call returns false if the coordinator is gone.
func call(method string, args interface{}, reply interface{}) bool {
	c, err := rpc.DialHTTP("unix", coordinatorSock())
	if err != nil {
		return false
	}
	defer c.Close()
	return c.Call(method, args, reply) == nil
}
