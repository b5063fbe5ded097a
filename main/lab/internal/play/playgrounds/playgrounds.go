// Package playgrounds puts the references into the playgrounds of package catalog. The folder
// solutions has a case for each challenge that wins it.
//
// With the build tags part and part_NAME it has only the playgrounds of one of [catalog.Parts].
package playgrounds

import "6.824/main/lab/internal/play"

// All are the playgrounds, by the IDs of their labs.
var All = map[string]play.Start{}
