# One node on ports 80 and 443. How to use it: docs/deploy/compose.md
name: malla

services:
  malla:
    image: ${IMAGE:-malla:local}
    build: ../../..
    environment:
      MALLA_NAME: malla
      MALLA_SIGNUP: invite
      # The node cannot know the host's name and port. Links start with the first, and malla nodes lists the second.
      MALLA_PUBLIC_URL: ${PUBLIC_URL:-}
      MALLA_NODE_URL: ${PUBLIC_URL:-http${DOMAIN:+s}://${DOMAIN:-localhost:${HTTP_PORT:-80}}}
      MALLA_TLS_DOMAIN: ${DOMAIN:-}    # without a domain, it serves plain HTTP
    # The node serves HTTP and HTTPS on the same port.
    ports: ["${HTTP_PORT:-80}:8000", "${HTTPS_PORT:-443}:8000"]
    volumes: ["${LIBRARY:-library}:/data"]
    healthcheck:
      test: [CMD, malla, health, --ready]
      interval: 5s
      timeout: 5s
      start_period: 1m
    init: true
    restart: unless-stopped
    stop_grace_period: 30s
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

volumes:
  library:
