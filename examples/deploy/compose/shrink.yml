# Shrinks the films in a folder of a NAS, also new ones. It needs no server and no account. How to use it: docs/deploy/compose.md
#
# In .env:
#   FILMS       the full path of the folder; it has the same path in the container
#   PUID, PGID  the owner and the group of the films, as ls -ln shows them; 0 and 0 if the films have several owners
#   OPTIONS     more options for malla shrink, such as --keep 30d or --invite
name: malla-shrink

services:
  malla:
    image: ${IMAGE:-malla:local}
    build: ../../..
    user: ${PUID:?set it in .env to the owner of the films, as ls -ln shows it}:${PGID:?set it in .env to the group of the films, as ls -ln shows it}
    entrypoint: [malla]    # the image's own would replace root with its user malla
    command: shrink "${FILMS:?set it in .env to the full path of the folder}" --watch ${OPTIONS:-}
    environment:
      HOME: /var/tmp/${PUID:-}    # for what malla remembers, and for unfinished work; any user may create a folder there
    volumes:
      - home:/var/tmp
      # The originals stay in this folder too. If it is missing, Docker reports that instead of creating an empty one.
      - {type: bind, source: "${FILMS:-}", target: "${FILMS:-}", bind: {create_host_path: false}}
    # With --invite, other computers connect to port 7948 at the addresses of the NAS. Without it, malla opens no port to the network.
    network_mode: host
    healthcheck: {disable: true}    # that of the image asks a server
    init: true
    restart: unless-stopped
    stop_grace_period: 30s
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]    # only PUID=0 gets them, to keep the owner of each film
    security_opt: ["no-new-privileges:true"]

volumes:
  home:
