package playpage

import _ "embed"

// SiteName appears at the top of every page of the website, and is not translated. Keep it in sync
// with page/index.html.
const SiteName = "6.824"

// Colors is a style sheet that defines the website's color palette as CSS variables.
//
//go:embed page/colors.css
var Colors string

// Faces is JavaScript that defines faces.draw, which draws the cartoon face of a node. A page that
// includes it must define a helper function svg like the one in page/dom.js.
//
//go:embed page/faces.js
var Faces string
