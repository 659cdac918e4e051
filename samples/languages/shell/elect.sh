#!/usr/bin/env bash
set -euo pipefail
source "$(dirname "$0")/quorate.sh"
owner=$1

lead() {
  while true; do
    remaining || return
    [[ $RECALLED == false ]] || return 0 # "quorate recall" recalls the leader
    echo "exporting with token $FENCING_TOKEN"
    put /billing/exporter "$owner" || return
    sleep 0.2
  done
}

trap release EXIT
while true; do
  { acquire elections /leaders/export "$owner" && lead; } || die_unless_temporary
done
