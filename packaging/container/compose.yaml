# A network of one organisation with a single validator. Anyone can verify its proofs.
name: weir

services:
  init: # creates the keys and the genesis file on the first start only
    image: weir:@VERSION@
    pull_policy: never # built locally; see Dockerfile
    command: [init, --if-not-exists, --chain-id, readings-1, --tls, weir]
    network_mode: none
    volumes: [data:/var/lib/weir]

  node:
    image: weir:@VERSION@
    pull_policy: never
    command: [start]
    depends_on:
      init: {condition: service_completed_successfully}
    restart: unless-stopped
    stop_grace_period: 1m
    ports: # loopback only; weir.toml explains how to authorise clients
      - 127.0.0.1:9347:9347 # PostgreSQL's protocol
      - 127.0.0.1:9348:9348 # HTTP API
      - 127.0.0.1:9349:9349 # metrics and health checks
    volumes:
      - data:/var/lib/weir
      - ./weir.toml:/var/lib/weir/.weir/config/weir.toml:ro
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: [no-new-privileges]

volumes:
  data:
