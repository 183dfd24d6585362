#!/usr/bin/env bash
# usage: scale.sh shrink|grow RELEASE MASTER_HOST,... DATA_SERVERS
#
# Brings the cluster in line with the chart's numbers of replicas. It is safe to repeat.
set -euo pipefail
step=$1 release=$2 data_servers=$4
wanted=$(tr , '\n' <<< "$3" | sed 's/$/:8103/' | sort)

# A refusal passes when this pod's name, or the new ConfigMap, has reached the masters.
retry() {
  until "$@"; do
    ((SECONDS < 180)) || return 1
    sleep 3
  done
}

members=$(retry nameraft master list | sed -n 's/^ *master [0-9]* \([^= ]*\)=.*/\1/p' | sort -u)
if [[ $step == grow ]]; then
  new=$(comm -13 <(echo "$members") <(echo "$wanted") | paste -s -d ,)
  if [[ -n $new ]]; then retry nameraft master add "$new"; fi
  exit
fi

old=$(comm -23 <(echo "$members") <(echo "$wanted") | paste -s -d ,)
if [[ -n $old ]] && ! grep -q raft.join= "/etc/jfs/$release-master-0.cfg"; then
  echo "The masters may still bootstrap. First upgrade with their present number." >&2
  exit 1
fi
# 3: drained, but its claim has files for the operator.
drain() { nameraft drain "$1" || (($? == 3)); }
report=$(nameraft status) || [[ $report == *'Data Servers:'* ]]
while read -r host address state _; do
  if [[ ! $host =~ ^$release-data-([0-9]+)\. ]] || ((BASH_REMATCH[1] < data_servers)); then continue; fi
  if [[ $state == dead ]]; then echo "$host is down: keep its claim, unless it was drained."; else retry drain "$address"; fi
done <<< "$report"
# This comes last, because a drain is easier to undo.
if [[ -n $old ]]; then retry nameraft master remove "$old"; fi
