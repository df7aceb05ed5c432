#!/bin/sh
# When a test times out, `bun test` sends SIGTERM to all its children, also to those of beforeAll. This shell takes the
# signal in Chromium's place. Chromium still ends with the test process, because its debugging pipe closes.
trap : TERM
# As root it would raise its priority above that of the tests beside it.
[ "$(id -u)" != 0 ] || limit="setpriv --bounding-set -sys_nice"
${limit:-} /usr/bin/chromium-headless-shell "$@"
exit
