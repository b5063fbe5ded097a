package sync

import "sync"

// A DurableOnce is like [sync.Once], but goroutines that wait in Do are durably blocked, in the
// sense of testing/synctest, so virtual time can advance. It replaces Once in runs in which the
// simulator may delay the goroutine that executes the function.
type DurableOnce struct {
	mu   Mutex // callers wait for this lock, and so never for the standard mutex inside once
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
	var mu Mutex // see DurableOnce
	once := sync.OnceValues(f)
	return func() (T, U) {
		mu.Lock()
		defer mu.Unlock()
		return once()
	}
}
