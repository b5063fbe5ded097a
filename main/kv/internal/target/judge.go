package target

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/kvraft/kvtest"
	"6.824/labrpc/labtest/linear"
	"6.824/main/internal/torture"
)

// Judge implements [torture.System]. All servers must catch up. Then it reads every key once more,
// and package linear decides on the whole history.
func (s *Store) Judge(ctx context.Context) torture.Verdict {
	if err := s.retry(ctx, s.allCaughtUp); err != nil {
		return torture.Verdict{Check: "every server catches up", Failure: err.Error()}
	}
	vacuous := s.answered[0].Load() == 0 || s.answered[1].Load() == 0 ||
		s.groups > 0 && s.moves == 0 && s.run.For > 5*attempt
	lost, err := s.readAll(ctx)
	if err != nil {
		return torture.Verdict{Check: "every key can be read", Failure: err.Error()}
	}
	v := torture.Verdict{Check: "linearizability", Lost: lost}
	v.Failure = linear.Check(kvtest.Model(), s.run.History(), 5*time.Minute)
	v.Orders = linear.Orders(kvtest.Model(), s.run.History())
	if v.Failure == "" && vacuous {
		v.Check = "not vacuous"
		v.Failure = "one kind of client got no answer, or no shard was moved"
	}
	return v
}

// readAll reads all keys, and says how many of those that were written once have lost their value.
func (s *Store) readAll(ctx context.Context) (string, error) {
	var written, lost atomic.Int64
	readers, ctx := errgroup.WithContext(ctx)
	for id := range clients {
		readers.Go(func() error {
			c := native(s.admin.NewStore())
			for i := id; i < len(s.keys.all); i += clients {
				k := s.keys.all[i]
				var answer kvtest.Answer
				err := s.retry(ctx, func(ctx context.Context) (err error) {
					answer, err = s.do(ctx, id, c, kvtest.Op{Kind: "get", Key: k.name, Rich: true})
					return err
				})
				if err != nil {
					return fmt.Errorf("%s: %w", k.name, err)
				}
				if k.once != "" {
					if written.Add(1); answer.Value != k.once {
						lost.Add(1)
					}
				}
			}
			return nil
		})
	}
	err := readers.Wait()
	return fmt.Sprintf("%d of %d acknowledged writes that nothing overwrote", lost.Load(),
		written.Load()), err
}
