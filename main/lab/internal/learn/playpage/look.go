package playpage

import _ "embed"

// SiteName heads every page of the site, in both languages. page/index.html has it, too.
const SiteName = "6.824"

// What other pages of the site share with this one.
var (
	// Colors is CSS that defines the variables for colors.
	//
	//go:embed page/colors.css
	Colors string
	// Faces is a script that defines faces.draw. It needs a function svg, as in dom.js.
	//
	//go:embed page/faces.js
	Faces string
)
