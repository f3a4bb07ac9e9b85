// Package browser drives a headless Chromium with chromedp, for end-to-end tests of web pages. It
// uses a pipe, so no port is opened. Tests are skipped if Chromium is not installed.
package browser
