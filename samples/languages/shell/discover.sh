#!/usr/bin/env bash
set -euo pipefail
source "$(dirname "$0")/quorate.sh"

show() {
  uris=$(field 'preferred | map(.uri) | join(" ")')
  echo "pay is at ${uris:-no address}"
}

follow '/v1/services/instances?service=pay' show
