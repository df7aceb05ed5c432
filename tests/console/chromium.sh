#!/bin/sh
# When a test times out, `bun test` sends SIGTERM to all its children, also to those of beforeAll. This shell takes the
# signal in Chromium's place. Chromium still ends with the test process, because its debugging pipe closes.
trap : TERM
/usr/bin/chromium "$@"
exit
