# The settings of Zensical. scripts/site appends the navigation.
site_name: Weir manual
copyright: Copyright 2026 The Weir Authors. The licences of the theme are in assets/LICENSES.txt.
extra_css: [assets/weir.css]
plugins:
  - offline
  - search:
      separator: '[\s\-,:;!=\[\]()"`/|]+|\.(?!\d)' # not the underscore, so that settings are single words
extra:
  # Browsers refuse web workers under file://. Without this copy, the search would load one from a CDN.
  polyfills: [assets/iframe-worker-1.0.4.js]
theme:
  font: false # the default is remote
  logo: assets/icon.svg
  favicon: assets/icon.svg
  features:
    - content.code.copy
    - navigation.footer
    - navigation.indexes
    - navigation.prune
    - navigation.tabs
    - search.highlight
    - toc.follow
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}
# Only what GitHub's Markdown has, with its anchors, so that a page reads the same in both.
markdown_extensions:
  - tables
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - pymdownx.escapeall
  - pymdownx.highlight
  - pymdownx.superfences
