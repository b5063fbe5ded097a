package shardtest

import (
	"fmt"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/linear"
	"6.824/raft/rsm/rsmtest"
)

// request is an operation of a client, as the model knows it.
type request struct {
	Kind  string // get, put, append
	Key   string
	Value string
}

func (r request) String() string { return r.DescribeCall() }

// DescribeCall returns the operation as reports show it, such as Put("x", "a").
func (r request) DescribeCall() string {
	switch r.Kind {
	case "put":
		return fmt.Sprintf("Put(%q, %q)", r.Key, r.Value)
	case "append":
		return fmt.Sprintf("Append(%q, %q)", r.Key, r.Value)
	}
	return fmt.Sprintf("Get(%q)", r.Key)
}

// ReadOnly reports whether the operation changes nothing, so that it can be ignored if it was
// never answered.
func (r request) ReadOnly() bool { return r.Kind == "get" }

// model is what clients may see: each key is a register that can be appended to.
var model = linear.Registers(func(r request) string { return r.Key },
	func(old string, r request) (next string, returnsOld bool) {
		switch r.Kind {
		case "put":
			return r.Value, false
		case "append":
			return old + r.Value, false
		}
		return old, true
	})

// recorded is a clerk whose operations are recorded and checked.
type recorded struct {
	ck     Clerk
	st     *Store
	client int
}

func (r *recorded) name() string { return fmt.Sprintf("client/%d", r.client) }

// Get checks the answer at once if the key's value is certain.
func (r *recorded) Get(key string) string {
	known := r.st.sequences.Read(key)
	done := r.invoke(request{Kind: "get", Key: key})
	got := r.ck.Get(key)
	done(got)
	if want, certain := known(); certain {
		r.st.Count(countValuesChecked)
		if got != want {
			r.st.FailAndExit(rsmtest.CheckClientReadsWhatWasWritten,
				"%sGet(%q) returned %s, but the value that was written is %s.",
				contract.Difference(got, want), key, shorten(got), shorten(want))
		}
	}
	r.st.writes.Check(r.st.World, r.name(), key, got)
	return got
}

func (r *recorded) Put(key, value string) {
	written := r.st.sequences.Write(key)
	done := r.invoke(request{"put", key, value})
	r.ck.Put(key, value)
	done(nil)
	written(func(string) (string, bool) { return value, true })
}

func (r *recorded) Append(key, value string) {
	written := r.st.sequences.Write(key)
	done := r.invoke(request{"append", key, value})
	r.ck.Append(key, value)
	done(nil)
	written(func(old string) (string, bool) { return old + value, false })
}

// invoke records that an operation begins, and returns a function to call with the answer.
func (r *recorded) invoke(q request) (answered func(any)) {
	r.st.Asks(q.Kind, r.name(), asked{Key: q.Key, Value: q.Value})()
	done := r.st.history.Invoke(r.client, q)
	began := r.st.Now()
	r.st.pace.asks(began)
	by := r.st.calls.Begin(r.name())
	written := r.st.writes.Begin(q.Key, q.Value)
	served := r.st.owners.begin(r.name(), q)
	waited := r.st.waiting.begin(&awaited{r.name(), q}, began)
	return func(output any) {
		done(output)
		waited(r.st.Now())
		answer := by()
		written(answer)
		served(answer)
		r.st.pace.answered(began, r.st.Now())
	}
}

// shorten quotes a value for a report, and truncates a long one.
func shorten(s string) contract.Message {
	if len(s) > 60 {
		begun := strings.TrimSuffix(strconv.Quote(s[:60]), `"`)
		return contract.Say(`%s… (%d bytes)"`, begun, len(s))
	}
	return contract.Say("%q", s)
}
