package keys

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestFind(t *testing.T) {
	found, err := Find(fstest.MapFS{
		labtestDir + "/contract/c.go": {Data: []byte(`package contract
			type Label string
			const What Label = "a label"
			func Say(format string, args ...any) {}
			func Term(name string) {}`)},
		labtestDir + "/sim/s.go": {Data: []byte(`package sim
			import "6.824/labrpc/labtest/contract"
			type World struct{}
			type Check struct{ Name, Other string }
			const NoPanic = "a constant of the kit"
			func (w *World) Violate(check, paper, format string, args ...any) {
				contract.Say(format, args...)
			}
			func (w *World) Errorf(format string, args ...any) { w.Violate("", "", format) }`)},
		"a/a.go": {Data: []byte(`package a
			import ("testing"; "6.824/labrpc/labtest/contract"; "6.824/labrpc/labtest/sim")
			type reporter func(check, paper, format string, args ...any)
			type monitor struct{ fail reporter }
			func expect(why string) { contract.Term(why) }
			func f(w *sim.World, m *monitor, t *testing.T) {
				w.Violate(sim.NoPanic, "a paper", "two " + "parts", "an argument")
				m.fail("a check", "", "through a field")
				say := func(format string) { w.Errorf(format) }
				say("through a closure")
				expect("a term")
				t.Errorf("of a test")
				_ = sim.Check{Name: "in a struct", Other: "a text"}
				_ = scenario{Name: "TestA", Paper: "of a scenario"}
				contract.Say(g())
			}`)},
		"a/a_test.go": {Data: []byte(`not read`)},
	})
	require.NoError(t, err)
	roles := map[string]Role{}
	for _, k := range found {
		roles[k.Text] = k.Role
	}
	require.Equal(t, map[string]Role{
		"a label": Label, "a term": Label, "a paper": Paper,
		"a constant of the kit": Check, "a check": Check, "in a struct": Check,
		"two parts": Format, "through a field": Format, "through a closure": Format, "": Format,
	}, roles)
}
