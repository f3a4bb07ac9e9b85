#!/usr/bin/env bash
# Installs a JDK, Maven, and a Maven repository with all that building and testing java/ needs.
source "$(dirname "${BASH_SOURCE[0]}")/common"

debian maven openjdk-17-jdk-headless
fill() {
	local copy
	copy=$(mktemp -d)
	cp -R "$repository/java" "$copy/"
	# One test, so that the plugin that runs tests fetches its own dependencies.
	mvn -q -B -Dstyle.color=never -f "$copy/java" -Dmaven.repo.local="$1" package \
		-Dtest='VectorsTest#signatures*' -Dsurefire.failIfNoSpecifiedTests=false
	rm -rf "$copy"
}
provide java "$(cat "$repository"/java/{,*/}pom.xml)" fill
