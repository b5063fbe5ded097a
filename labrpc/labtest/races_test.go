//go:build race

package labtest

import (
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/standin/sync"
)

// Tally counts calls, and guards the count as the environment says.
type Tally struct {
	guard string
	mu    sync.RWMutex
	calls int
}

func (s *Tally) Add(_ int, calls *int) {
	switch s.guard {
	case "Lock":
		s.mu.Lock()
		defer s.mu.Unlock()
		time.Sleep(5 * time.Millisecond) // time must pass while the other handler waits
	case "RLock":
		s.mu.RLock()
		defer s.mu.RUnlock()
	}
	s.calls++
	*calls = s.calls
}

func TestFreeRunShowsRacesBetweenInstants(t *testing.T) {
	const variable = "TALLY_GUARD"
	if guard := os.Getenv(variable); guard != "" {
		s := NewSuite("tally", nil, Strict())
		s.Add(Scenario{Name: "TestCalls", Stalls: sim.FreeRun, Run: func(w *sim.World) {
			callTwice(w, &Tally{guard: guard})
		}})
		s.Run(t)
		return
	}
	for guard, races := range map[string]bool{"nothing": true, "RLock": true, "Lock": false} {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), variable+"="+guard, "GORACE=atexit_sleep_ms=0")
		out, err := cmd.CombinedOutput()
		require.Equal(t, races, err != nil, "%s: %s", guard, out)
		if races {
			require.Regexp(t, `(?s)DATA RACE.*Tally\)\.Add.*Previous.*Tally\)\.Add.*no seed`,
				string(out))
		}
	}
}

// callTwice has two clients call at once, again and again. Their requests arrive 3 ms apart.
func callTwice(w *sim.World, s *Tally) {
	w.AddMachine("server", func(p *sim.Process) func() { p.Serve(s); return nil }).Start()
	for i, client := range []string{"client/0", "client/1"} {
		end, link := w.Dial(client, "server"), w.Net().Conditions(client, "server")
		link.Delay = labrpc.Constant(time.Duration(1+3*i) * time.Millisecond)
		w.Net().SetLink(client, "server", link)
		w.Go(client, func(a *sim.Actor) {
			for range 10 {
				a.Sleep(time.Second - a.Now()%time.Second)
				require.True(w, end.Call("Tally.Add", 0, new(int)))
			}
		})
	}
	w.Wait()
}
