// Package playgrounds connects the reference implementations to the playgrounds that package
// catalog describes. The directory solutions has a saved session that wins each challenge.
//
// By default, the package contains all playgrounds. To keep downloads small, the build tags "part"
// and "part_NAME" together select only the playgrounds listed under NAME in [catalog.Programs].
package playgrounds

import "6.824/main/lab/internal/play"

// All maps the ID of each lab to the function that starts its playground. Each playground
// registers itself in an init function, so that build tags can exclude it.
var All = map[string]play.StartFunc{}
