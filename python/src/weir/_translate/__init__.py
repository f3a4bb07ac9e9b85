"""Translates a subset of Python to one SQL expression, by symbolic execution.

The translation has two parts. The *value* is what the function returns. The *checks* fail the call
wherever Python would raise, even in a value that is never used, and wherever SQL cannot compute
what Python does. An operation must never return a result that differs from CPython's: it adds a
check, or raises `Refusal`.

`statements` and `expressions` walk the syntax tree. `operators` and `calls` dispatch on types to
`numbers`, `texts` and `times`, which build `sql` nodes.
"""
