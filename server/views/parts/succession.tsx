/** @jsxImportSource hono/jsx */

import type { Layer2Row } from "#core/report/mod.ts";
import { t, words } from "../reader.ts";

/** More are on the Service's page. */
const shownMax = 4;

/** The next backup, and on request the whole order with a reason for each rank, the announcer first. */
export function Succession({ row }: { row: Layer2Row }) {
  const { candidates, note } = row;
  const ranked = candidates.filter((one) => one.rank > 0).toSorted((a, b) => a.rank - b.rank);
  const excluded = candidates.filter((one) => one.rank === 0);
  if (candidates.length === 0) return <span class="muted">{t("layer2.noCandidate")}</span>;
  const [, backup] = ranked;
  const more = ranked.length - 2;
  const all = [...ranked, ...excluded];
  return (
    <details class="candidates">
      <summary>
        {ranked.length === 0
          ? t("layer2.noCandidate")
          : backup === undefined
            ? t("layer2.noBackup")
            : t("layer2.backup", { node: backup.node })}
        {more > 0 ? <span class="muted"> +{words.number(more)}</span> : null}
        {excluded.length > 0 ? (
          <span class="muted"> · {t("layer2.excluded", { count: excluded.length })}</span>
        ) : null}
      </summary>
      <ol>
        {all.slice(0, shownMax).map((one) => (
          <li>
            <span class="number">{one.rank === 0 ? "–" : `${one.rank}.`}</span> <strong>{one.node}</strong>{" "}
            <span>{words.reason(one.why)}</span>
          </li>
        ))}
        {all.length > shownMax ? (
          <li class="muted">{t("policies.more", { count: all.length - shownMax })}</li>
        ) : null}
        {note === undefined ? null : <li>{words.reason(note)}</li>}
      </ol>
    </details>
  );
}
