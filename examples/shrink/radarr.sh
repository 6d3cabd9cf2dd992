#!/bin/sh
# A hook for `malla shrink --after`: Radarr rescans the movie that contains the file. README.md lists the settings.
set -eu

program=Radarr
url=${RADARR_URL:-http://localhost:7878}
key=${RADARR_API_KEY:?copy it from Settings > General in Radarr}
from=${RADARR_PATH_FROM:-}
to=${RADARR_PATH_TO:-}
list=movie command=RescanMovie field=movieId

. "$(dirname "$0")/rescan.sh"
