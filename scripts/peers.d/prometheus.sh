#!/usr/bin/env bash
# Installs Prometheus and promtool. Debian's package is only unpacked, so that it starts no service.
source "$(dirname "${BASH_SOURCE[0]}")/common"

package='prometheus=2.42.0*'
fill() (
	mkdir "$1" && cd "$1"
	apt-get download -qq "$package" 2>/dev/null || { apt-get update -q && apt-get download -qq "$package"; }
	dpkg-deb -x ./*.deb .
	rm ./*.deb
	ln -s usr/bin bin
)
provide prometheus "$package" fill
