#!/usr/bin/env bash
set -euo pipefail
source "$(dirname "$0")/quorate.sh"
owner=$1 invoices=$2

trap release EXIT
acquire locks /locks/ledger "$owner" || die
for ((invoice = 1; invoice <= invoices; invoice++)); do
  remaining || die # fails when the safe time is over
  echo "writing invoice $invoice with token $FENCING_TOKEN"
  # This sends the guard of the grant, so the servers refuse the write of a former holder.
  put /invoices/last "$invoice by $owner" || die
  sleep 0.2
done
