package frontpage

import "6.824/main/lab/internal/play/catalog"

// A topic is one entry in the learning path on the front page.
type topic struct {
	ID      string // selects the text keys site.ID.title and site.ID.story
	Minutes int    // estimated time to complete the topic, excluding its tours

	// Faces lists the cartoon faces that illustrate the topic. Each is a character (a number or
	// "boss") followed by optional moods, such as "2 paused". See page/page.js.
	Faces []string

	Labs     []*catalog.Lab // the playgrounds to link to
	Tours    []string       // the tours to link to; the labels have the keys site.tour.NAME
	HasTable bool           // whether to link to the table of protocols
}

// topics is the learning path. It goes from systems with one trusted coordinator to systems whose
// nodes do not trust each other.
var topics = []topic{
	{
		ID:      "mr",
		Minutes: 5,
		Faces:   []string{"boss", "1", "2 paused"},
		Labs:    []*catalog.Lab{catalog.MapReduce},
		Tours:   []string{"mr"},
	},
	{
		ID:      "raft",
		Minutes: 15,
		Faces:   []string{"0", "2 lead", "3"},
		Labs:    []*catalog.Lab{catalog.Raft},
		Tours:   []string{"raft"},
	},
	{
		ID:      "store",
		Minutes: 8,
		Faces:   []string{"14 busy", "1 lead", "4 down"},
		Labs:    []*catalog.Lab{catalog.Store},
		Tours:   []string{"kvraft"},
	},
	{
		ID:      "shards",
		Minutes: 6,
		Faces:   []string{"0 lead", "3 lead", "5 lead"},
		Labs:    []*catalog.Lab{catalog.Shards},
		Tours:   []string{"shardctrler", "shardkv"},
	},
	{
		ID:      "generals",
		Minutes: 8,
		Faces:   []string{"1", "2 busy", "3 bad"},
		Labs:    []*catalog.Lab{catalog.Generals},
		Tours:   []string{"agreement"},
	},
	{
		ID:      "ledger",
		Minutes: 10,
		Faces:   []string{"7", "9 bad", "9 bad"},
		Labs:    []*catalog.Lab{catalog.Ledger},
		Tours:   []string{"pow"},
	},
	{
		ID:       "table",
		Minutes:  8,
		Faces:    []string{"4 lead", "5 bad", "8"},
		Labs:     []*catalog.Lab{catalog.Paxos, catalog.PBFT},
		Tours:    []string{"agreement"},
		HasTable: true,
	},
}

// otherTours lists the tours that are not part of any topic. The website includes them because
// assignments link to them.
var otherTours = []string{"kvsrv", "lock", "rsm", "kvraft1", "shardkv1"}

// TablePath is the path of the page that compares the agreement protocols.
const TablePath = "tours/table.html"

func tourPath(name string) string { return "tours/" + name + ".html" }

// SimulationPages returns the pages that are slow to generate because they run simulations. It
// maps the path of each tour to the tour's name, and the path of the table of protocols to "".
func SimulationPages() map[string]string {
	pages := map[string]string{TablePath: ""}
	for _, name := range otherTours {
		pages[tourPath(name)] = name
	}
	for _, topic := range topics {
		for _, name := range topic.Tours {
			pages[tourPath(name)] = name
		}
	}
	return pages
}

// A challenge identifies a playground exercise by the IDs of its lab and its setup.
type challenge struct{ Lab, Setup string }

// Challenges returns the challenges in the topic's playgrounds. The page template calls it.
func (t topic) Challenges() []challenge {
	var challenges []challenge
	for _, lab := range t.Labs {
		for _, setup := range lab.Setups {
			if setup.IsChallenge() {
				challenges = append(challenges, challenge{Lab: lab.ID, Setup: setup.ID})
			}
		}
	}
	return challenges
}
