#!/bin/bash
# site.sh STATE LOGS keep|pipe
#
# Holds the process, mount and network namespaces in which the whole cluster runs, so that one signal ends all of it.
# With `pipe` it also ends when its standard input does: a test that crashes leaves nothing behind. The logs then go to LOGS.
set -euo pipefail
state=$1 logs=$2 lifetime=$3

if [ $$ = 1 ]; then
  read -r pid _ </proc/self/stat # still the machine's /proc, so this is the id that the machine knows
  mount -t proc proc /proc
  mount -t tmpfs -o mode=755 run /run
  echo "$pid" >"$state/site.pid"
  # As the first process, bash also reaps the orphans while it waits.
  if [ "$lifetime" = keep ]; then sleep infinity; else cat >/dev/null; fi
  exit
fi

# The empty cgroups of clusters whose state is gone; node.sh names them after it.
remove_cgroups() {
  find /sys/fs/cgroup -type d -name 'mlbt-*-cluster*' -prune | while read -r cgroup; do
    [ -d "$(dirname "$state")/$(basename "$cgroup")" ] || find "$cgroup" -depth -type d -delete || true
  done
}

remove_cgroups || true
# When a test times out, `bun test` sends SIGTERM to all its children.
trap : TERM
unshare --pid --mount --net --fork --kill-child bash "$0" "$@" || true
# The clusters of one benchmark share this folder, and another one may be filling it.
rm -rf "$logs" || true
mkdir -p "$(dirname "$logs")"
mv "$state/logs" "$logs" || true
rm -rf "$state"
remove_cgroups
