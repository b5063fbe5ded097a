package catalog

import "time"

// sampleText is the default input of the word count.
const sampleText = "The boss hands out pages, and the workers count the words on the pages. " +
	"If a worker falls silent, the boss hands its page to another worker."

// MapReduce is the playground in which a MapReduce job counts the words of the user's text.
var MapReduce = &Lab{
	ID:    "mr",
	Speed: 1,
	Delay: 100 * time.Millisecond,
	Controls: []Control{
		{Op: "count", Target: World, Fields: []Field{
			{Name: "text", Kind: LongText, Min: 1, Max: 16_000, Default: sampleText},
		}},
	},
	Setups: []Setup{{ID: "free"}},
}
