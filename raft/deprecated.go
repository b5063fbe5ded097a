package raft

import (
	"log/slog"
	"math/rand/v2"
	"time"
)

// Deprecated: Use func(*Config).
type Option = func(*Config)

// Deprecated: Set [Config.ElectionTimeout] and [Config.Heartbeat].
func WithTiming(election, heartbeat time.Duration) Option {
	return func(c *Config) { c.ElectionTimeout, c.Heartbeat = election, heartbeat }
}

// Deprecated: Set [Config.SnapshotChunk].
func WithSnapshotChunk(bytes int) Option { return func(c *Config) { c.SnapshotChunk = bytes } }

// Deprecated: Set [Config.Rand].
func WithRand(r *rand.Rand) Option { return func(c *Config) { c.Rand = r } }

// Deprecated: Set [Config.Host].
func WithHost(h Host) Option { return func(c *Config) { c.Host = h } }

// Deprecated: Set [Config.Logger].
func WithLogger(l *slog.Logger) Option { return func(c *Config) { c.Logger = l } }

// WithObserver adds an observer to those that earlier options have set.
//
// Deprecated: Set [Config.Observe].
func WithObserver(f func(t Transition)) Option {
	return func(c *Config) {
		earlier := c.Observe
		c.Observe = func(t Transition) {
			if earlier != nil {
				earlier(t)
			}
			f(t)
		}
	}
}

// WithRoleObserver adds an observer to those that earlier options have set.
//
// Deprecated: Set [Config.ObserveRole].
func WithRoleObserver(f func(term int, leads bool)) Option {
	return func(c *Config) {
		earlier := c.ObserveRole
		c.ObserveRole = func(term int, leads bool) {
			if earlier != nil {
				earlier(term, leads)
			}
			f(term, leads)
		}
	}
}
