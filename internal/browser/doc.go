// Package browser drives a headless Chromium for end-to-end tests of web pages. It speaks the
// DevTools protocol over a pipe, so no port is opened. Tests are skipped if Chromium is not
// installed.
package browser
