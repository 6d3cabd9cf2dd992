#!/bin/sh
# A hook for `malla shrink --after`: Sonarr rescans the series that contains the file. README.md lists the settings.
set -eu

program=Sonarr
url=${SONARR_URL:-http://localhost:8989}
key=${SONARR_API_KEY:?copy it from Settings > General in Sonarr}
from=${SONARR_PATH_FROM:-}
to=${SONARR_PATH_TO:-}
list=series command=RescanSeries field=seriesId

. "$(dirname "$0")/rescan.sh"
