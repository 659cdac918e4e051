#!/usr/bin/env bash
set -euo pipefail
source "$(dirname "$0")/quorate.sh"

validate() { [[ $(value /config/limit 0) =~ ^[0-9]+$ ]] || { echo 'the limit is not a number' && false; }; }
apply() { echo "the limit is $(value /config/limit 'not set')"; }
health() { [[ ! -e overloaded ]]; }

configure '{"paths": ["/config/limit"], "application": "shop", "labels": {"language": "shell"}}' apply validate health
