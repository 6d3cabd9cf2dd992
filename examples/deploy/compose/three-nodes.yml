# Three nodes on one machine, with Caddy in front. How to use it: docs/deploy/compose.md
name: malla

x-node: &node
  image: ${IMAGE:-malla:local}
  pull_policy: never    # the first node builds or pulls the image for all
  environment: &settings
    MALLA_SECRET: ${MALLA_SECRET:?is not set; docs/deploy/compose.md shows how to create one}
    MALLA_BOOTSTRAP_EXPECT: 3
    MALLA_JOIN: one:7946,two:7946,three:7946
    MALLA_TRUSTED_PROXIES: 172.30.79.0/24
    MALLA_SIGNUP: invite
    MALLA_PUBLIC_URL: ${PUBLIC_URL:-${DOMAIN:+https://${DOMAIN:-}}}
    # Clients reach every node through Caddy, which does the failover.
    MALLA_NODE_URL: ${PUBLIC_URL:-http${DOMAIN:+s}://${DOMAIN:-localhost:${HTTP_PORT:-80}}}
  healthcheck:
    # A node is healthy once it accepts changes. Only then may the next one be replaced.
    test: [CMD, malla, health, --ready]
    interval: 5s
    timeout: 5s
    start_period: 1m
  init: true
  restart: unless-stopped
  stop_grace_period: 30s
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  one:
    <<: *node
    build: ../../..
    pull_policy: missing
    environment: {<<: *settings, MALLA_NAME: one}
    volumes: ["${DISK_ONE:-one}:/data"]

  two:
    <<: *node
    environment: {<<: *settings, MALLA_NAME: two}
    volumes: ["${DISK_TWO:-two}:/data"]

  three:
    <<: *node
    environment: {<<: *settings, MALLA_NAME: three}
    volumes: ["${DISK_THREE:-three}:/data"]

  caddy:
    image: ${CADDY_IMAGE:-caddy:2}
    environment:
      ADDRESS: ${DOMAIN:-:80}    # without a domain, it serves plain HTTP
      NODES: one:8000 two:8000 three:8000
    ports: ["${HTTP_PORT:-80}:80", "${HTTPS_PORT:-443}:443"]
    volumes: ["../proxy/Caddyfile:/etc/caddy/Caddyfile:ro", "caddy:/data"]
    restart: unless-stopped

networks:
  default:
    ipam:
      config: [{subnet: 172.30.79.0/24}]

volumes:
  one:
  two:
  three:
  caddy:
