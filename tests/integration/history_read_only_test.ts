import { expect, test } from "bun:test";
import { rmSync } from "node:fs";
import { resolve } from "node:path";
import { must } from "../support/run.ts";
import { temporaryDirectory } from "../support/temporary.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const reason = cannotRun("unshare", "mount");

const fill = `
  import { HistoryStore } from ${JSON.stringify(resolve(import.meta.dir, "../../controller/history/store.ts"))};
  const store = new HistoryStore(process.env.VOLUME + "/history.db");
  for (let first = 0; first < 100_000; first += 20_000) {
    store.add(Array.from({ length: 20_000 }, (_, index) => {
      const at = 1.8e12 + first + index;
      const subjects = [{ is: "service", name: "shop/web-" + index }];
      return { key: String(at), kind: "allocated", at, startedAt: at, count: 1, subjects };
    }));
  }
  console.log(store.query({ search: "web", group: "all", page: 2_000, pageSize: 50 }).total);`;

test.skipIf(reason !== undefined)(
  `a large history needs no folder but its volume${reason ? `: skipped, ${reason}` : ""}`,
  async () => {
    const volume = temporaryDirectory("history");
    // These are all the folders that SQLite tries, and the volume is below one of them.
    const script = `set -e; unset TMPDIR SQLITE_TMPDIR; cd /proc
      mount --bind "$VOLUME" "$VOLUME"
      for folder in /var/tmp /usr/tmp /tmp; do
        [ ! -d $folder ] || { mount --rbind $folder $folder; mount -o remount,bind,ro $folder; }
      done
      exec "$@"`;
    try {
      const command = ["unshare", "--mount", "sh", "-c", script, "sh", process.execPath, "-e", fill];
      expect(await must(command, { env: { VOLUME: volume, NO_COLOR: "1" }, timeoutMs: 170_000 })).toBe(
        "100000\n",
      );
    } finally {
      rmSync(volume, { recursive: true });
    }
  },
  180_000,
);
