# The Weir image contains the executable and two directories that its user can write to, but no shell.
# Build it in the directory of the unpacked Linux archive:
#
#   docker build -t weir:@VERSION@ -f container/Dockerfile .
FROM scratch AS folders
WORKDIR /empty

FROM scratch
COPY weir /usr/bin/
COPY LICENSE LICENSES-THIRD-PARTY NOTICE /usr/share/doc/weir/
COPY --from=folders --chown=65532:65532 /empty/ /tmp/
COPY --from=folders --chown=65532:65532 /empty/ /var/lib/weir/

# Keys and data are in /var/lib/weir/.weir, where every command looks for them.
ENV PATH=/usr/bin HOME=/var/lib/weir
USER 65532:65532
WORKDIR /var/lib/weir
VOLUME /var/lib/weir

# PostgreSQL protocol, HTTP API and metrics. The metrics port has no authentication, so publish it only
# on loopback.
EXPOSE 9347 9348 9349
HEALTHCHECK --start-period=1m CMD ["weir", "status"]
ENTRYPOINT ["weir"]
CMD ["--help"]
