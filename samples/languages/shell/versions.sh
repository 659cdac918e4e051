#!/usr/bin/env bash
set -euo pipefail
source "$(dirname "$0")/quorate.sh"

show() { echo "the limit is $(field 'value // "not set"')"; }

follow '/v1/config?path=/config/limit' show
