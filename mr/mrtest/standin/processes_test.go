package standin_test

import (
	"fmt"
	"io"
	"log/slog"
	realos "os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/disk"
	"6.824/mr/mrtest/internal/system"
	"6.824/mr/mrtest/standin/filepath"
	"6.824/mr/mrtest/standin/log"
	"6.824/mr/mrtest/standin/net"
	"6.824/mr/mrtest/standin/os"
	"6.824/mr/mrtest/standin/process"
)

var counter int

func init() { process.OnStart(func() { *process.Var(&counter) += 10 }) }

// read returns the contents of a file in the home directory, "" if there is none.
func (h host) read(name string) (text string) {
	home := h.Directory(system.Home)
	h.System.Inspect(func() {
		if file, err := home.Lookup(name); err == nil {
			text = string(file.Data)
		}
	})
	return text
}

func TestEachProcessBeginsAfresh(t *testing.T) {
	simulate(t, 1, func(h host) {
		pids := make(chan int, 3)
		main := func() {
			pid := os.Getpid()
			state := func() string {
				dir, _ := os.Getwd()
				return fmt.Sprintln(*process.Var(&counter), dir, os.Getenv("OWN"), log.Prefix())
			}
			require.Equal(h, fmt.Sprintln(10, system.Home, "", ""), state())
			*process.Var(&counter) = pid
			name := fmt.Sprint("/tmp/", pid)
			require.NoError(h, os.Mkdir(name, 0o755))
			require.NoError(h, os.Chdir(name))
			require.NoError(h, os.Setenv("OWN", name))
			log.SetPrefix(name)
			process.Sleep(time.Second)
			later := make(chan string) // the goroutine of a timer inherits nothing
			time.AfterFunc(time.Second, process.Go(func() { later <- state() }))
			require.Equal(h, fmt.Sprintln(pid, name, name, name), <-later)
			pids <- pid
		}
		a, b := h.start("a", main), h.start("b", main)
		a.wait()
		b.wait()
		a.Start()
		require.Len(h, map[int]bool{<-pids: true, <-pids: true, <-pids: true}, 3)
	})
	require.Zero(t, counter, "a process has changed the variable of the test")
}

func TestEndingsEndOneProcess(t *testing.T) {
	for _, c := range []struct {
		status int
		why    string
		end    func()
	}{
		{3, `^os.Exit\(3\) at processes_test.go:\d+$`, func() { os.Exit(3) }},
		{1, `^log.Fatal\("no 7"\) at processes_test`, func() { log.Fatalf("no %d\n", 7) }},
		{1, `^log.Fatal\("own"\)`, func() { log.New(io.Discard, "", 0).Fatal("own") }},
		{2, `^panic: first at processes_test`, func() { panic("first") }},
		{2, `^panic: \[1 2\] at`, func() { go process.Go(func(n ...int) { panic(n) })(1, 2) }},
		{2, `^panic: timer`, func() { time.AfterFunc(1, process.Go(func() { panic("timer") })) }},
		{2, `^panic: handler at`, func() {
			serve(func() { panic("handler") })
			_ = call(dial()) // it does not return
		}},
	} {
		simulate(t, 1, func(h host) {
			bystander := h.start("bystander", func() { process.Sleep(time.Minute) })
			status, why := h.start("a", func() {
				go process.Go(func() {
					time.Sleep(time.Second)
					_ = os.WriteFile("late", []byte("x"), 0o644)
				})()
				c.end()
				process.Sleep(time.Hour)
			}).wait()
			require.Equal(h, c.status, status, why)
			require.Regexp(h, c.why, why)
			_, why = bystander.wait()
			require.Equal(h, "main has returned", why)
			require.Empty(h, h.read("late"), "a goroutine has outlived its process")
		})
	}
}

// Deferred calls run after a panic, but not after an exit or a kill.
func TestDeadProcessDefersNothing(t *testing.T) {
	for ending, want := range map[string]string{"exit": "a", "kill": "a", "panic": "abc\n"} {
		simulate(t, 1, func(h host) {
			p := h.start("a", func() {
				f, _ := os.Create("file")
				fmt.Fprint(f, "a")
				require.NoError(h, os.Link("file", "link"))
				defer os.Remove("link")
				defer log.New(f, "", 0).Print("c")
				defer fmt.Fprint(f, "b")
				if process.Sleep(2 * time.Second); ending == "panic" {
					panic(ending)
				}
				os.Exit(0)
			})
			if h.Sleep(time.Second); ending == "kill" {
				p.Crash(disk.Keep)
			}
			h.Sleep(time.Minute)
			require.Equal(h, want, h.read("file"), ending)
			require.Equal(h, ending != "panic", h.read("link") != "", ending)
		})
	}
}

// Two goroutines write to one file, as correct code may: each write is atomic.
func TestOnlyFaultsTearWrites(t *testing.T) {
	a, b := strings.Repeat("a", 100), strings.Repeat("b", 100)
	for _, c := range []struct {
		fault string
		flag  int
		tears bool
	}{{"none", 0, false}, {"kill", 0, true}, {"freeze", 0, true},
		{"kill", os.O_APPEND, true}, {"freeze", os.O_APPEND, false}} {
		var torn atomic.Bool
		for seed := range int64(5) {
			simulate(t, seed, func(h host) {
				writing := make(chan bool, 2)
				h.DiskTime = time.Second
				h.OnStep = func(_ *system.Process, step system.Step) {
					if step.Op == "Write" {
						writing <- true
					}
				}
				h.OnChange = func(*system.Process) {
					if len(h.read("file"))%len(a) != 0 {
						torn.Store(true)
					}
				}
				p := h.start("a", func() {
					f, _ := os.OpenFile("file", os.O_CREATE|os.O_WRONLY|c.flag, 0o644)
					var wg sync.WaitGroup
					wg.Go(func() { f.WriteString(a) })
					wg.Go(func() { f.WriteString(b) })
					wg.Wait()
				})
				_, _ = <-writing, <-writing
				switch c.fault {
				case "kill":
					p.Crash(disk.Keep)
				case "freeze":
					p.Pause()
				}
				if h.Sleep(time.Minute); c.fault != "none" {
					require.Regexp(h, `^(a{0,99}|b{0,99})$`, h.read("file"), c)
				}
				p.Resume()
				if p.wait(); c.fault != "kill" {
					require.Contains(h, []string{a + b, b + a}, h.read("file"), c)
				}
			})
		}
		require.Equal(t, c.tears, torn.Load(), c)
	}
}

func TestCopiesOfAFileShareItsOffset(t *testing.T) {
	simulate(t, 1, func(h host) {
		h.run("a", func() {
			f, _ := os.Create("file")
			files := []os.File{*f}
			f.WriteString("a")
			files[0].WriteString("b")
		})
		require.Equal(h, "ab", h.read("file"))
	})
}

// A logger holds a lock while it writes. Virtual time would stand still if the write took a step,
// or if a dead process left the lock held.
func TestLoggersStopNoClock(t *testing.T) {
	simulate(t, 1, func(h host) {
		logged, wentOn := 0, false
		h.run("a", func() {
			f, _ := os.Create("debug.txt")
			library, own := slog.New(slog.NewTextHandler(f, nil)), log.New(slow{&logged}, "", 0)
			var wg sync.WaitGroup
			for range 3 {
				wg.Go(func() { library.Info("line"); own.Print("line") })
			}
			wg.Wait()
			go func() {
				time.Sleep(time.Second)
				library.Info("line")
				wentOn = true
			}()
		})
		h.Sleep(time.Minute)
		require.Equal(h, 3, logged, "writes have overlapped")
		require.Equal(h, 3, strings.Count(h.read("debug.txt"), "line"))
		require.True(h, wentOn, "a goroutine has ended within a logger")
	})
}

// slow is a writer that counts correctly only under a lock.
type slow struct{ writes *int }

func (s slow) Write(b []byte) (int, error) {
	before := *s.writes
	time.Sleep(time.Second)
	*s.writes = before + 1
	return len(b), nil
}

func TestPollingIsSlowed(t *testing.T) {
	for name, ask := range map[string]func(n int){
		"a file":         func(int) { os.Stat("file") },
		"changing names": func(n int) { os.Stat(fmt.Sprint(n)) },
		"a socket":       func(int) { net.Dial("unix", "none") },
		"a call":         func(int) { call(dial()) },
	} {
		simulate(t, 1, func(h host) {
			h.run("a", func() {
				serve(func() {})
				n := 0
				for ; h.Now() < 10*time.Second; n++ {
					require.Less(h, n, 700, name)
					ask(n)
				}
				require.Greater(h, n, 40, name)

				require.NoError(h, os.WriteFile("work", nil, 0o644))
				before := h.Now()
				ask(n)
				require.Less(h, h.Now()-before, 50*time.Millisecond, "%s, after some work", name)
			})
		})
	}
}

func TestHeartbeatsDoNotQueueUp(t *testing.T) {
	simulate(t, 1, func(h host) {
		h.server(func() {})
		h.run("a", func() {
			c := dial()
			for range 200 {
				go func() {
					before := h.Now()
					require.NoError(h, call(c))
					require.Less(h, h.Now()-before, 300*time.Millisecond)
				}()
				process.Sleep(50 * time.Millisecond)
			}
		})
	})
}

func TestNoRealFileIsTouched(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("TMPDIR", dir)
	require.NoError(t, realos.WriteFile("real", nil, 0o644))
	simulate(t, 1, func(h host) {
		h.run("a", func() {
			same := strings.ReplaceAll(dir, `\`, "/")
			h.Directory(same)
			require.NoError(h, os.MkdirAll(same+"/sub", 0o755))
			require.NoError(h, os.Chdir(same))
			require.ErrorIs(h, os.Remove("real"), os.ErrNotExist)
			require.NoError(h, os.WriteFile("file", nil, 0o644))
			f, err := os.CreateTemp("", "")
			require.NoError(h, err)
			require.NoError(h, os.Link(f.Name(), "link"))
			_, err = net.Listen("unix", "socket")
			require.NoError(h, err)
			names, _ := filepath.Glob("*")
			require.Equal(h, []string{"file", "link", "socket", "sub"}, names)
		})
	})
	entries, err := realos.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, entries, 1)
}
