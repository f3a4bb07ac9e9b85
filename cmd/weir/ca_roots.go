package main

// Mozilla's root certificates are used only if the system has none, as in the container image.
import _ "golang.org/x/crypto/x509roots/fallback"
