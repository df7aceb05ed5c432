/** @jsxImportSource hono/jsx */
import type { RouterSide, TestStep } from "#core/setup/mod.ts";
import type { Words } from "../../i18n/mod.ts";
import type { AddressTest } from "../../ports.ts";
import { explain, type Finding } from "../diagnostics.tsx";
import { Heading } from "../layout.tsx";
import { Mark } from "../parts/mark.tsx";
import { Quoted } from "../parts/quoted.tsx";
import { poolPath } from "../paths.ts";
import { RouterTexts } from "./router.tsx";

interface TestProps {
  pool: string;
  test: AddressTest;
  routers: readonly RouterSide[];
  words: Words;
}

const tones = { works: "good", partly: "warning", fails: "critical" } as const;
const exposeCommand = "kubectl expose deployment NAME --type=LoadBalancer --port=80";

/** Each step from the pool to a connection, and what to do next. */
export function TestPage({ pool, test, routers, words }: TestProps) {
  const { t } = words;
  const { verdict, address = "", port, temporary, service = "" } = test;
  const waitsForRouter = test.steps.some(({ step, hasPassed }) => step === "sessions" && !hasPassed);
  return (
    <>
      <Heading title={t("setup.testTitle", { pool })} />
      <div class="stack">
        <section class="setup sheet" aria-labelledby="verdict">
          <h2 id="verdict" class="verdict">
            {waitsForRouter ? (
              <Mark tone="warning" word={t("setup.waits")} />
            ) : (
              <Mark tone={tones[verdict]} word={t(`setup.${verdict}`, { address })} />
            )}
          </h2>
          <ol class="steps">
            {findingsOf(pool, test, words).map(({ tone, word, quoted }) => (
              <li>
                <Mark tone={tone} word={t(`setup.step.${tone}`)} />
                <div>
                  {word} {quoted === undefined ? null : <Quoted text={quoted} />}
                </div>
              </li>
            ))}
          </ol>
          {temporary === undefined ? null : <p class="muted">{t(`setup.${temporary}`, { service })}</p>}
          {verdict === "fails" ? null : (
            <div>
              <p class="lead">
                {temporary || !port ? t("setup.next") : t("setup.outside", { port: String(port) })}
              </p>
              <pre>
                <code>{temporary || !port ? exposeCommand : `nc -vz ${address} ${port}`}</code>
              </pre>
            </div>
          )}
          <div class="actions">
            <TestButton pool={pool} label={t("setup.again")} isPrimary={verdict === "fails"} />
            <a class="button" href={poolPath(pool)}>
              {t("setup.toPool")}
            </a>
            <a class="button" href="/">
              {t("nav.overview")}
            </a>
          </div>
        </section>
        {routers.map((side) => (
          <section>
            <h2>{t("router.title", { peer: side.peer })}</h2>
            <RouterTexts side={side} words={words} />
          </section>
        ))}
      </div>
    </>
  );
}

/** Tests an address of the pool. That may take longer than htmx waits. */
export function TestButton({ pool, label, isPrimary }: { pool: string; label: string; isPrimary?: boolean }) {
  return (
    <form class="inline" method="post" action="/setup/test" hx-boost="false">
      <input type="hidden" name="pool" value={pool} />
      <button type="submit" class={isPrimary ? "primary" : undefined}>
        {label}
      </button>
    </form>
  );
}

function findingsOf(pool: string, test: AddressTest, words: Words): Finding[] {
  const { t } = words;
  const { service = "", refusal, address, port, from: node, neighbours, connection } = test;
  const found: Finding[] = [{ tone: "good", word: t("setup.exists", { pool }) }];
  for (const step of test.steps) found.push(findingOf(step, service, words));
  if (refusal)
    found.push({ tone: "warning", word: t("setup.noService"), quoted: refusal.message || undefined });
  if (node === undefined) return found;
  if (neighbours) {
    for (const finding of explain({ question: { node, address }, outcome: neighbours, words }))
      found.push({ ...finding, word: `${t("setup.asks", { node })} ${finding.word}` });
  } else if (test.peers.length === 0) found.push({ tone: "info", word: t("setup.alone") });
  if (connection) found.push(...explain({ question: { node, address, port }, outcome: connection, words }));
  else found.push({ tone: "warning", word: t("setup.noPort", { service }) });
  if (test.peers.length > 0) found.push({ tone: "info", word: t("setup.routerDecides") });
  return found;
}

function findingOf(step: TestStep, service: string, { t, reason }: Words): Finding {
  const tone = step.hasPassed ? "good" : "critical";
  if (step.step === "sessions")
    return { tone, word: t("setup.sessions", { up: step.up, total: step.total }), quoted: step.error?.text };
  const why = step.why ? ` ${reason(step.why)}` : "";
  if (step.step !== "address")
    return { tone, word: t(`setup.by.${step.step}`, { nodes: step.nodes.join(", ") }) + why };
  const { address } = step;
  return {
    tone,
    word: step.hasPassed ? t("setup.has", { service, address }) : t("setup.waitsFor", { service }) + why,
  };
}
