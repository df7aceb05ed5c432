/** @jsxImportSource hono/jsx */

import type { Instant, RingSummary } from "#core/cluster/mod.ts";
import type { Words } from "../i18n/mod.ts";
import { Fact } from "./parts/fact.tsx";
import { Mark } from "./parts/mark.tsx";
import { SpeakerLink } from "./parts/speaker_link.tsx";
import { Age } from "./parts/time.tsx";

interface RingProps {
  ring: RingSummary | undefined;
  now: Instant;
  words: Words;
}

/** The speaker's part in the ring: its watchers, the nodes it watches, and the failures it found. */
export function SpeakerRing({ ring, now, words }: RingProps) {
  const { t } = words;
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
              <Nodes names={ring.watchers} words={words} />
            </Fact>
            <Fact name={t("speaker.targets")} isWide>
              <Nodes names={ring.targets} words={words} />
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
          <RecentFailures ring={ring} now={now} words={words} />
        </>
      )}
    </section>
  );
}

function Nodes({ names, words }: { names: readonly string[]; words: Words }) {
  if (names.length === 0) return <>{words.t("speaker.nobody")}</>;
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

function RecentFailures({ ring, now, words }: { ring: RingSummary; now: Instant; words: Words }) {
  const { t } = words;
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
            <Age at={at} now={now} words={words} />
          </span>
        </li>
      ))}
    </ul>
  );
}
