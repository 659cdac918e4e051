#!/usr/bin/env bash
set -euo pipefail
source "$(dirname "$0")/quorate.sh"

show() { echo "the leader is $(field 'leader.owner // "nobody"')"; }

follow '/v1/elections?path=/leaders/export' show
