/** @jsxImportSource hono/jsx */

import type { PoolDetail } from "#core/report/mod.ts";
import type { Words } from "../i18n/mod.ts";
import { ReserveForm } from "./actions/reserve_form.tsx";

/** At most this many ranges are listed; the map above shows all. */
const rangesMax = 50;

interface FreeProps {
  pool: PoolDetail;
  /** Addresses can be reserved. */
  canAct: boolean;
  words: Words;
}

/** The free addresses, and a form to reserve one for a Service that does not exist yet. */
export function FreeAddresses({ pool, canAct, words }: FreeProps) {
  const { t } = words;
  const free = pool.cells.filter(({ state }) => state === "free");
  const [next] = free;
  return (
    <section aria-labelledby="free-title">
      <h2 id="free-title">{t("free.title")}</h2>
      {next === undefined ? (
        <p class="muted">{t("pools.noneFree")}</p>
      ) : (
        <>
          <ul class="ranges address">
            {free.slice(0, rangesMax).map(({ first, last, size }) => (
              <li>
                {first === last ? first : `${first}–${last}`}{" "}
                {size === "1" ? null : <span class="muted">({words.count(size)})</span>}
              </li>
            ))}
            {free.length > rangesMax ? (
              <li class="muted">{t("policies.more", { count: free.length - rangesMax })}</li>
            ) : null}
          </ul>
          {canAct ? <ReserveForm pool={pool.name} address={next.first} words={words} /> : null}
        </>
      )}
    </section>
  );
}
