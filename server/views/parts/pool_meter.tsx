/** @jsxImportSource hono/jsx */

import type { PoolCounts, PoolSummary } from "#core/report/mod.ts";
import { CellGlyph } from "../chart/cell_shape.tsx";
import { UseBar } from "../chart/use_bar.tsx";
import { now, t, words } from "../reader.ts";
import { Mark } from "./mark.tsx";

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

/** The share that new Services cannot get: used, reserved or cooling. Rounded down, so that 100 % means full. */
function percentTaken({ total, used, reserved = 0, cooling = 0 }: PoolCounts): number {
  const all = BigInt(total);
  return all === 0n ? 0 : Number((BigInt(used + reserved + cooling) * 100n) / all);
}

function fillTone(use: PoolCounts): "good" | "warning" | "critical" {
  const percent = percentTaken(use);
  return percent >= 100 ? "critical" : percent >= nearlyFullPercent ? "warning" : "good";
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
      <UseBar counts={use} tone={fillTone(use)} label={`${pool} ${use.family}: ${description}`} />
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
function heldBack({ reserved = 0, cooling = 0, excluded = "0", kept = 0 }: PoolCounts) {
  const all = [
    { state: "reserved", text: t("pools.reserved", { count: reserved }), occurs: reserved > 0 },
    { state: "cooling", text: t("pools.cooling", { count: cooling }), occurs: cooling > 0 },
    {
      state: "excluded",
      text: t("pools.excluded", { count: words.count(excluded) }),
      occurs: excluded !== "0",
    },
    { state: "kept", text: t("pools.kept", { count: kept }), occurs: kept > 0 },
  ] as const;
  return all.filter(({ occurs }) => occurs);
}

function FillWord({ use }: { use: FamilyUse }) {
  const tone = fillTone(use);
  if (tone === "good") return <span />;
  if (tone === "warning") return <Mark tone={tone} word={t("pools.nearlyFull")} />;
  // Full because of Services, not reservations.
  const isFull = BigInt(use.used) >= BigInt(use.total);
  return <Mark tone={tone} word={t(isFull ? "pools.full" : "pools.noneFree")} />;
}
