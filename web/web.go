package web

import "embed"

// Files contains the pages and their assets.
//
//go:embed index.html app.js style.css icon.svg lib pages all:packages
var Files embed.FS
