package grade

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
)

// ledgerWithoutLiars has the default parts of pow up to release 599c6425.
var ledgerWithoutLiars = []Part{
	{Name: "chain", What: "one chain for all", Points: 50, Seeds: 10,
		Tests: []string{"Converge", "Partition", "Ties", "LateJoiner", "Ring", "Lossy", "Crash"}},
	{Name: "difficulty", Needs: "chain", What: "blocks come in time", Points: 10, Seeds: 5,
		Tests: []string{"Retarget", "WorkNotLength"}},
	{Name: "payments", Needs: "chain", What: "money that is spent once", Points: 25, Seeds: 10,
		Tests: []string{"Payments", "DoubleSpend", "Return", "LostReward", "Replay"}},
	{Name: "disk", Needs: "chain", What: "power failures", Points: 10, Seeds: 5,
		Tests: []string{"PowerFailure", "CrashInReorg"}},
	{Name: "beyond", Needs: "chain", What: "all at once", Points: 5, Seeds: 5,
		Tests: []string{"*"}},
}

// withEarlierLedger returns the scheme with [ledgerWithoutLiars] in place of today's default parts
// of pow. The checksum covers all labs, and result files of the other labs must stay valid.
func (s Scheme) withEarlierLedger() Scheme {
	today := slices.Clone(s["pow"])
	earlier := slices.Clone(ledgerWithoutLiars)
	dropped := map[string]bool{}
	for i := range today {
		dropped[today[i].Name], today[i].dropped = today[i].dropped, false
	}
	choosesNewPart := dropped["work"] != dropped["theft"]
	if choosesNewPart || !reflect.DeepEqual(today, defaults()["pow"]) {
		return s
	}
	for i := range earlier {
		earlier[i].dropped = dropped[earlier[i].Name]
	}
	s = maps.Clone(s)
	s["pow"] = earlier
	return s
}

// CheckLedger returns an error if the class has a grade of pow by other parts than the scheme's.
// The checksum does not show that: see [Scheme.withEarlierLedger].
func (c *Class) CheckLedger(s Scheme) error {
	points := map[string]float64{}
	for _, p := range s["pow"] {
		points[p.Name] = math.Round(100*p.Points) / 100
	}
	if !c.ledgersAgree(points) {
		return fmt.Errorf("%s has other results (grades of pow by other parts); remove it or "+
			"choose another name", c.Path)
	}
	return nil
}

// ledgersAgree reports whether the parts of pow in all reports have the given points. It adds the
// parts that the map lacks.
func (c *Class) ledgersAgree(points map[string]float64) bool {
	for _, r := range c.Reports {
		if r.Lab != "pow" {
			continue
		}
		for _, p := range r.Parts {
			if p.Of == 0 { // none of its tests was asked
				continue
			}
			if of, ok := points[p.Part]; ok && of != p.Of {
				return false
			}
			points[p.Part] = p.Of
		}
	}
	return true
}
