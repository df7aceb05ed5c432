/** @jsxImportSource hono/jsx */

import type { RouterSide } from "#core/setup/mod.ts";
import { Crumb, Heading } from "../parts/blocks.tsx";
import { Mark } from "../parts/inline.tsx";
import { peerPath } from "../paths.ts";
import { t } from "../reader.ts";

const routers = [
  { program: "frr", title: "FRR", wasRun: true },
  { program: "bird", title: "BIRD", wasRun: true },
  { program: "routeros", title: "RouterOS 7.20+", wasRun: false },
  { program: "vyos", title: "VyOS 1.4+", wasRun: false },
] as const;

export function RouterPage({ side }: { side: RouterSide }) {
  return (
    <>
      <Crumb href={peerPath(side.peer)} label={side.peer} />
      <Heading title={t("router.title", { peer: side.peer })} />
      <RouterTexts side={side} />
    </>
  );
}

/** The router's configuration, to copy. */
export function RouterTexts({ side }: { side: RouterSide }) {
  return (
    <>
      <p class="muted lead">
        {t("router.hint")} {side.hasPassword ? t("router.password") : null}
      </p>
      <div class="routers">
        {routers.map(({ program, title, wasRun }) => (
          <figure>
            <figcaption>
              <strong>{title}</strong> <span class="muted">{t(`router.${program}`)}</span>{" "}
              {wasRun ? null : <Mark tone="warning" word={t("router.notRun")} />}
            </figcaption>
            <pre>
              <code data-router={program}>{side[program]}</code>
            </pre>
          </figure>
        ))}
      </div>
    </>
  );
}
