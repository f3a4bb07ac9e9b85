// Package typescript has no Go code. Its tests build the npm package weir-sql, which is in this
// directory, and run its tests in Node and Chromium. They must never change the checkout.
package typescript
