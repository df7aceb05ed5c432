/** @jsxImportSource hono/jsx */

import type { PoolCounts, PoolSummary } from "#core/report/mod.ts";
import { percentTaken } from "#core/report/shapes/mod.ts";
import { CellGlyph } from "../chart/cell_shape.tsx";
import { now, t, words } from "../reader.ts";
import { Mark } from "./inline.tsx";

const dayMs = 86_400_000;
const nearlyFullPercent = 75;

interface FamilyUse extends PoolCounts {
  family: "IPv4" | "IPv6";
}

/** The families in which the pool has addresses, even if all are excluded. */
function familiesOf(pool: PoolSummary): FamilyUse[] {
  const all: FamilyUse[] = [
    { family: "IPv4", ...pool.ipv4 },
    { family: "IPv6", ...pool.ipv6 },
  ];
  return all.filter(({ total, excluded = "0", kept = 0 }) => total !== "0" || excluded !== "0" || kept > 0);
}

function fillTone(use: PoolCounts): "good" | "warning" | "critical" {
  const percent = percentTaken(use);
  return percent >= 100 ? "critical" : percent >= nearlyFullPercent ? "warning" : "good";
}

/** The state of the pool's fullest family. */
export function PoolState({ pool }: { pool: PoolSummary }) {
  if (pool.l2Advertisements.length + pool.bgpAdvertisements.length === 0)
    return <Mark tone="critical" word={t("pools.unadvertised")} />;
  const [fullest] = familiesOf(pool).sort((a, b) => percentTaken(b) - percentTaken(a));
  if (!fullest) return <Mark tone="idle" word={t("pools.noAddresses")} />;
  return fillTone(fullest) === "good" ? (
    <Mark tone="good" word={t("pools.hasFree")} />
  ) : (
    <FillWord use={fullest} />
  );
}

/** A bar with its numbers for each family, and a second line for addresses that are held back. */
export function PoolMeters({ pool }: { pool: PoolSummary }) {
  const families = familiesOf(pool);
  if (families.length === 0) return <span class="muted">{t("pools.noAddresses")}</span>;
  return (
    <div class="meters">
      {families.map((use) => (
        <FamilyMeter pool={pool.name} use={use} />
      ))}
      {pool.fullAt === undefined ? null : (
        <p class="held-back">{t("pools.fullIn", { days: Math.ceil((pool.fullAt - now()) / dayMs) })}</p>
      )}
    </div>
  );
}

function FamilyMeter({ pool, use }: { pool: string; use: FamilyUse }) {
  const text = t("pools.usedOf", { used: words.number(use.used), total: words.count(use.total) });
  const parts = heldBack(use);
  const description = [text, ...parts.map((part) => part.text)].join(", ");
  return (
    <>
      <span class="family">{use.family}</span>
      <UseBar counts={use} label={`${pool} ${use.family}: ${description}`} />
      <span class="number share">{words.share(use.used, use.total)}</span>
      <span class="number">{text}</span>
      <FillWord use={use} />
      {parts.length === 0 ? null : (
        <ul class="held-back">
          {parts.map((part) => (
            <li>
              <CellGlyph state={part.state} />
              {part.text}
            </li>
          ))}
        </ul>
      )}
    </>
  );
}

/** Addresses that are neither free nor simply in use; zero counts are left out. */
function heldBack(counts: PoolCounts) {
  return (["reserved", "cooling", "excluded", "kept"] as const)
    .filter((state) => Number(counts[state]) > 0)
    .map((state) => ({ state, text: t(`pools.${state}`, { count: words.count(String(counts[state])) }) }));
}

function FillWord({ use }: { use: FamilyUse }) {
  const tone = fillTone(use);
  if (tone === "good") return <span />;
  if (tone === "warning") return <Mark tone={tone} word={t("pools.nearlyFull")} />;
  // Full because of Services, not reservations.
  const isFull = BigInt(use.used) >= BigInt(use.total);
  return <Mark tone={tone} word={t(isFull ? "pools.full" : "pools.noneFree")} />;
}

/** Addresses in use as a full bar, then reserved ones as a hollow bar, then cooling ones at half the height. */
function UseBar({ counts, label }: { counts: PoolCounts; label: string }) {
  const used = percent(counts.used, counts.total);
  const reserved = percent(counts.reserved ?? 0, counts.total);
  const cooling = percent(counts.cooling ?? 0, counts.total);
  return (
    <svg class="use" role="img" aria-label={label} width="100%" height="8" data-tone={fillTone(counts)}>
      <rect class="bar-track" width="100%" height="8" rx="1.5" />
      <rect class="use-held" width={`${used}%`} height="8" rx="1.5" />
      {reserved > 0 && (
        <rect class="use-reserved" x={`${used}%`} y="0.75" width={`${reserved}%`} height="6.5" rx="1" />
      )}
      {cooling > 0 && (
        <rect class="use-cooling" x={`${used + reserved}%`} y="4" width={`${cooling}%`} height="4" />
      )}
    </svg>
  );
}

/** In per cent; at least 0.5 if there are any addresses, so that the bar is visible. */
function percent(part: number, totalDecimal: string): number {
  const total = BigInt(totalDecimal);
  if (part === 0 || total === 0n) return 0;
  return Math.min(100, Math.max(0.5, Number((BigInt(part) * 1_000n) / total) / 10));
}
