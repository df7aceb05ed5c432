/** @jsxImportSource hono/jsx */
import type { RouterSide } from "#core/setup/mod.ts";
import type { Words } from "../../i18n/mod.ts";
import { Crumb, Heading } from "../layout.tsx";
import { Mark } from "../parts/mark.tsx";
import { peerPath } from "../paths.ts";

const routers = [
  { program: "frr", title: "FRR", wasRun: true },
  { program: "bird", title: "BIRD", wasRun: true },
  { program: "routeros", title: "RouterOS 7.20+", wasRun: false },
  { program: "vyos", title: "VyOS 1.4+", wasRun: false },
] as const;

interface RouterProps {
  side: RouterSide;
  words: Words;
}

export function RouterPage({ side, words }: RouterProps) {
  return (
    <>
      <Crumb href={peerPath(side.peer)} label={side.peer} words={words} />
      <Heading title={words.t("router.title", { peer: side.peer })} />
      <RouterTexts side={side} words={words} />
    </>
  );
}

/** The router's configuration, to copy. */
export function RouterTexts({ side, words: { t } }: RouterProps) {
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
