package kvraft

import (
	"context"
	"errors"
	"math"
	"time"

	"6.824/raft/rsm/clerk"
)

// Conditional is a store with the conditional writes that a [Lock] needs. [Client] implements it.
type Conditional interface {
	Get(ctx context.Context, key string) (value string, version int64, err error)
	PutIf(ctx context.Context, key, value string, version int64) (newVersion int64, err error)
	DeleteIf(ctx context.Context, key string, version int64) error
}

// Lock is a lock shared by clients of a store. The client that creates its key holds the lock, and
// releases it by deleting the key. There is no lease: the lock stays taken if its holder dies.
//
// When a method returns [ErrMaybe], the lock may or may not be held. Calling Acquire or Release
// resolves that. A Lock must not be used concurrently.
type Lock struct {
	client    Conditional
	key       string
	owner     string
	uncertain bool // an earlier write may have been executed, or may still be
}

// NewLock returns a handle on the lock stored under key. The owner's name must be unique.
func NewLock(client Conditional, key, owner string) *Lock {
	return &Lock{client: client, key: key, owner: owner}
}

// lockPollInterval is the interval at which Acquire retries while another owner holds the lock.
const lockPollInterval = 10 * time.Millisecond

// Acquire waits until the owner holds the lock.
func (l *Lock) Acquire(ctx context.Context) error {
	for {
		_, err := l.client.PutIf(ctx, l.key, l.owner, 0)
		if err == nil || !errors.Is(err, ErrVersion) {
			return l.track(err)
		}
		// The servers answered this write, so no earlier write of this client can still execute.
		l.uncertain = false
		holder, _, err := l.client.Get(ctx, l.key)
		switch {
		case err == nil && holder == l.owner:
			return nil
		case errors.Is(err, ErrNotFound): // released just now
		case err != nil:
			return err
		default:
			if err := clerk.Sleep(ctx, lockPollInterval); err != nil {
				return err
			}
		}
	}
}

// Release releases the lock. If the owner does not hold it, Release returns [ErrNotFound] for a
// free lock and [ErrVersion] for one that another owner holds; but it returns nil if the owner
// might have held the lock after an earlier ErrMaybe.
func (l *Lock) Release(ctx context.Context) error {
	if l.uncertain {
		// No key has this version, so the DeleteIf changes nothing. It is a barrier: once it is
		// answered, no earlier write of this client can execute after the Get below.
		err := l.client.DeleteIf(ctx, l.key, math.MaxInt64)
		if !mismatch(err) {
			return err
		}
	}
	holder, version, err := l.client.Get(ctx, l.key)
	switch {
	case err == nil && holder == l.owner:
		err = l.client.DeleteIf(ctx, l.key, version)
	case err == nil:
		err = ErrVersion
	}
	if l.uncertain && mismatch(err) {
		err = nil
	}
	return l.track(err)
}

// track updates uncertain after an operation that returned err, and returns err.
func (l *Lock) track(err error) error {
	l.uncertain = errors.Is(err, ErrMaybe) || l.uncertain && err != nil
	return err
}

// mismatch reports whether err says that a key does not exist or has another version.
func mismatch(err error) bool { return errors.Is(err, ErrNotFound) || errors.Is(err, ErrVersion) }
