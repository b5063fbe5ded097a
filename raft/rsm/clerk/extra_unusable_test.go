package clerk_test

import (
	"context"
	"errors"
	"log"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// logged returns what f writes to the default logger.
func logged(f func()) string {
	var text strings.Builder
	defer log.SetFlags(log.Flags())
	defer log.SetOutput(log.Writer())
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(&text, nil)))
	f()
	return text.String()
}

var unusable = map[error]service.Answer{
	clerk.ErrUnreadable:   {Refusal: service.WrongLeader, Leader: -1, Unreadable: "rotten"},
	clerk.ErrWrongCluster: {Refusal: service.WrongCluster, Voters: []int{7}},
}

func (f *fakes) askWith(ctx context.Context, giveUp func() bool) (sent int, err error) {
	_, sent, err = clerk.Ask[Reply](ctx, f.servers,
		clerk.Request{Method: "Fake.Do", Args: &Args{}, GiveUp: giveUp})
	return sent, err
}

// A request fails for that reason only if all servers are unusable by their latest answers.
// Otherwise the reason only explains why its context has ended.
func TestUnusableServersAreReported(t *testing.T) {
	for want, answer := range unusable {
		for count := range 4 {
			withFakes(t, 3, func(f *fakes) {
				f.servers.Follow(func(int) *labrpc.ClientEnd { panic("a stranger is believed") })
				began := time.Now()
				f.answers(func(server int) service.Answer {
					if server < count || server == 2 && time.Since(began) < 2*time.Millisecond {
						return answer
					}
					return service.Answer{Refusal: service.WrongLeader, Leader: -1}
				})
				if count == 2 { // server 2, which is asked first, must be sound from the start
					time.Sleep(time.Second)
				}
				err := f.ask(0, 0, time.Second)
				require.Equal(t, count > 0, errors.Is(err, want), "%d: %v", count, err)
				require.Equal(t, count < 3, errors.Is(err, context.DeadlineExceeded))
				if count == 1 {
					ctx, cancel := context.WithCancel(context.Background())
					sent, err := f.askWith(ctx, func() bool { cancel(); return false })
					require.Equal(t, 3, sent, "nothing is sent after the context has ended")
					require.True(t, errors.Is(err, want) && errors.Is(err, context.Canceled))
					_, err = f.askWith(context.Background(), func() bool { return true })
					require.Equal(t, clerk.ErrNoAnswer, err)
				}
			})
		}
	}
}

func TestClerkOfTheCourseWaitsForTheOperator(t *testing.T) {
	for want, answer := range unusable {
		text := logged(func() {
			withFakes(t, 3, func(f *fakes) {
				f.answers(func(int) service.Answer { return answer })
				time.AfterFunc(time.Second, func() { f.leads(1) })
				_, err := f.askWith(clerk.WithRetryUntilRepaired(context.Background()), nil)
				require.NoError(t, err)
			})
		})
		require.Equal(t, 1, strings.Count(text, want.Error()))
	}
}

func TestAbortPanicsWithTheReason(t *testing.T) {
	require.PanicsWithValue(t, clerk.ErrMaybe, func() { clerk.Abort(clerk.ErrMaybe) })
}
