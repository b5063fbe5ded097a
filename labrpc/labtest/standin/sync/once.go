package sync

import "sync"

// A DurableOnce is like [sync.Once], but lets virtual time advance while goroutines wait in Do.
// (Package testing/synctest calls such goroutines durably blocked.) It replaces Once in runs in
// which the simulator injects delays. With a standard Once, a delay inside Do would never end if a
// second caller were waiting.
type DurableOnce struct {
	// mu serializes the callers. They therefore never wait for the standard mutex inside once,
	// which would stop virtual time.
	mu   Mutex
	once Once
}

// Do calls f if this is the first call of Do. Other calls wait until f has returned.
func (o *DurableOnce) Do(f func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.once.Do(f)
}

// OnceFunc is like [sync.OnceFunc], but lets virtual time advance while callers wait.
func OnceFunc(f func()) func() {
	once := OnceValue(func() struct{} {
		f()
		return struct{}{}
	})
	return func() { once() }
}

// OnceValue is like [sync.OnceValue], but lets virtual time advance while callers wait.
func OnceValue[T any](f func() T) func() T {
	once := OnceValues(func() (T, struct{}) { return f(), struct{}{} })
	return func() T {
		value, _ := once()
		return value
	}
}

// OnceValues is like [sync.OnceValues], but lets virtual time advance while callers wait.
func OnceValues[T, U any](f func() (T, U)) func() (T, U) {
	// Callers wait for mu, and not for the standard mutex inside sync.OnceValues.
	var mu Mutex
	once := sync.OnceValues(f)
	return func() (T, U) {
		mu.Lock()
		defer mu.Unlock()
		return once()
	}
}
