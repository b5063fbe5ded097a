// Package frontpage makes the front page of the site: one path through the playgrounds, the tours
// and the table of protocols. For lab play it also makes the page that waits for a recording.
package frontpage

import "6.824/main/lab/internal/play/catalog"

// A stop is a part of the path. Its texts are site.ID.title and site.ID.story.
type stop struct {
	ID      string
	Minutes int      // an estimate, without the tours
	Faces   []string // each is a look and its moods: see page.js
	Labs    []*catalog.Lab
	Tours   []string // as lab tour names them; each has the text site.tour.NAME
	Table   bool
}

// stops go from trusting one boss to trusting nobody.
var stops = []stop{
	{ID: "mr", Minutes: 5, Faces: []string{"boss", "1", "2 paused"},
		Labs: []*catalog.Lab{catalog.MapReduce}, Tours: []string{"mr"}},
	{ID: "raft", Minutes: 15, Faces: []string{"0", "2 lead", "3"},
		Labs: []*catalog.Lab{catalog.Raft}, Tours: []string{"raft"}},
	{ID: "store", Minutes: 8, Faces: []string{"14 busy", "1 lead", "4 down"},
		Labs: []*catalog.Lab{catalog.Store}, Tours: []string{"kvraft"}},
	{ID: "shards", Minutes: 6, Faces: []string{"0 lead", "3 lead", "5 lead"},
		Labs: []*catalog.Lab{catalog.Shards}, Tours: []string{"shardctrler", "shardkv"}},
	{ID: "generals", Minutes: 8, Faces: []string{"1", "2 busy", "3 bad"},
		Labs: []*catalog.Lab{catalog.Generals}, Tours: []string{"agreement"}},
	{ID: "ledger", Minutes: 10, Faces: []string{"7", "9 bad", "9 bad"},
		Labs: []*catalog.Lab{catalog.Ledger}, Tours: []string{"pow"}},
	{ID: "table", Minutes: 8, Faces: []string{"4 lead", "5 bad", "8"}, Table: true,
		Labs: []*catalog.Lab{catalog.Paxos, catalog.PBFT}, Tours: []string{"agreement"}},
}

// otherTours are on no stop. The assignments link to their runs.
var otherTours = []string{"kvsrv", "lock", "rsm", "kvraft1", "shardkv1"}

// Table is the path of the table of protocols in the site.
const Table = "tours/table.html"

func tourPath(name string) string { return "tours/" + name + ".html" }

// Recorded returns the pages that take long to make, by path: the name of each tour, and "" for
// the [Table].
func Recorded() map[string]string {
	pages := map[string]string{Table: ""}
	for _, name := range otherTours {
		pages[tourPath(name)] = name
	}
	for _, s := range stops {
		for _, name := range s.Tours {
			pages[tourPath(name)] = name
		}
	}
	return pages
}

// challenge names a setup of a playground.
type challenge struct{ Lab, Setup string }

// Challenges returns those of the stop's playgrounds.
func (s stop) Challenges() (all []challenge) {
	for _, lab := range s.Labs {
		for _, setup := range lab.Setups {
			if setup.Challenge() {
				all = append(all, challenge{lab.ID, setup.ID})
			}
		}
	}
	return all
}
