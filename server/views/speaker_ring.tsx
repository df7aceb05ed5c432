/** @jsxImportSource hono/jsx */

import type { RingSummary } from "#core/cluster/mod.ts";
import { Fact } from "./parts/fact.tsx";
import { Mark } from "./parts/mark.tsx";
import { SpeakerLink } from "./parts/speaker_link.tsx";
import { Age } from "./parts/time.tsx";
import { t, words } from "./reader.ts";

/** The speaker's part in the ring: its watchers, the nodes it watches, and the failures it found. */
export function SpeakerRing({ ring }: { ring: RingSummary | undefined }) {
  return (
    <section aria-labelledby="ring-title">
      <h2 id="ring-title">{t("speaker.ring")}</h2>
      {ring === undefined ? (
        <p class="muted">{t("speaker.ringNone")}</p>
      ) : (
        <>
          {ring.isBlocked ? (
            <p class="lead">
              <Mark tone="warning" word={t("severity.warning")} />{" "}
              {t("speaker.ringBlocked", { port: String(ring.port) })}
            </p>
          ) : null}
          <dl class="facts">
            <Fact name={t("speaker.watchers")} isWide>
              <Nodes names={ring.watchers} />
            </Fact>
            <Fact name={t("speaker.targets")} isWide>
              <Nodes names={ring.targets} />
            </Fact>
            <Fact name={t("speaker.awareness")} kind="number">
              {ring.awareness === 0 ? t("speaker.awarenessNone") : words.number(ring.awareness)}
            </Fact>
            <Fact name={t("speaker.accusations")} kind="number">
              {words.number(ring.accusations)}
            </Fact>
            <Fact name={t("speaker.vetoes")} kind="number">
              {words.number(ring.vetoes)}
            </Fact>
          </dl>
          <h3 class="more">{t("speaker.failures")}</h3>
          <RecentFailures ring={ring} />
        </>
      )}
    </section>
  );
}

function Nodes({ names }: { names: readonly string[] }) {
  if (names.length === 0) return <>{t("speaker.nobody")}</>;
  return (
    <>
      {names.map((node, index) => (
        <>
          {index === 0 ? "" : ", "}
          <SpeakerLink node={node} />
        </>
      ))}
    </>
  );
}

function RecentFailures({ ring }: { ring: RingSummary }) {
  if (ring.verdicts.length === 0) return <p class="muted">{t("speaker.failuresNone")}</p>;
  return (
    <ul class="attention">
      {ring.verdicts.map(({ at, node, silentMs, accusers, hasWitness }) => (
        <li>
          <Mark tone="info" word={t("severity.info")} />
          <div class="attention-text">
            <strong>{t("speaker.failure", { node })}</strong>
            <p>
              {[
                ...(silentMs === undefined
                  ? []
                  : [
                      t("speaker.failureHow", {
                        silent: Math.round(silentMs),
                        accusers: accusers.length === 0 ? t("speaker.nobody") : accusers.join(", "),
                      }),
                    ]),
                ...(hasWitness ? [t("speaker.witness")] : []),
              ].join(" · ")}
            </p>
          </div>
          <span class="number muted">
            <Age at={at} />
          </span>
        </li>
      ))}
    </ul>
  );
}
