/** @jsxImportSource hono/jsx */

import { type Problem, whyWrongAs } from "#core/report/mod.ts";
import type { RouterSide, TestStep } from "#core/setup/mod.ts";
import { shell } from "#core/shell/mod.ts";
import type { AddressTest } from "../../ports.ts";
import { RequestId, slowForm } from "../actions/change_button.tsx";
import type { Finding } from "../diagnostics.tsx";
import { postTo, region } from "../hx.ts";
import { Code, Section } from "../parts/blocks.tsx";
import { Clock, Mark, QuotedLine } from "../parts/inline.tsx";
import { Prose } from "../parts/prose.tsx";
import { editPath, poolPath, setupTestPath } from "../paths.ts";
import { ProblemCards } from "../problems.tsx";
import { may, t, words } from "../reader.ts";

interface TestProps {
  pool: string;
  test: AddressTest | undefined;
  routers: readonly RouterSide[];
  /** The overview's problems of these routers' BGPPeers. */
  problems: readonly Problem[];
}

const tones = { works: "good", partly: "warning", fails: "critical" } as const;
const tryTones = { passed: "good", failed: "critical", skipped: "info" } as const;
const exposeCommand = "kubectl expose deployment NAME --type=LoadBalancer --port=80";

/** The last test of a pool, and the configuration of its routers. */
export function TestPage({ pool, test, routers, problems }: TestProps) {
  // A session that is merely down waits for the router's configuration below.
  const faults = problems.filter(
    ({ code, severity }) => code !== "bgp.session-down" && severity === "critical",
  );
  return (
    <div {...region("setup-test", setupTestPath(pool), ["bgp", "services", "layer2"])} class="stack">
      <div class="setup sheet">
        {test ? <Result pool={pool} test={test} /> : <p>{t("setup.untested")}</p>}
        {faults.length > 0 ? <ProblemCards problems={faults} /> : null}
        <div class="actions">
          {may("create", { kind: "IPAddressPool" }) && (
            <form class="inline" {...postTo("/setup/test")} {...slowForm}>
              <RequestId />
              <input type="hidden" name="pool" value={pool} />
              <button type="submit" class={test?.verdict === "works" ? undefined : "primary"}>
                {t(test ? "setup.again" : "setup.test")}
              </button>
            </form>
          )}
          {routers.map(({ peer: name }) =>
            may("patch", { kind: "BGPPeer", name }) ? (
              <a class="button" href={editPath({ kind: "BGPPeer", name })}>
                {t("setup.editPeer", { peer: name })}
              </a>
            ) : null,
          )}
          <a class="button" href={poolPath(pool)}>
            {t("setup.toPool")}
          </a>
        </div>
      </div>
      {routers.map((side) => (
        <Section name={`router-${side.peer}`} title={t("router.title", { peer: side.peer })}>
          <RouterTexts side={side} />
        </Section>
      ))}
    </div>
  );
}

/** Each step from the pool to a connection, and what to do next. */
function Result({ pool, test }: { pool: string; test: AddressTest }) {
  const { verdict, address = "", port, temporary, service = "" } = test;
  const waitsForRouter = test.steps.some(({ step, hasPassed }) => step === "sessions" && !hasPassed);
  const hasWrongAs = test.steps.some(
    (each) => each.step === "sessions" && whyWrongAs({ lastError: each.error }),
  );
  const isOpen = port !== undefined && temporary === undefined;
  return (
    <>
      <h2 id="verdict" class="verdict">
        {test.isOutdated ? (
          <Mark tone="info" word={t("setup.fixed")} />
        ) : hasWrongAs ? (
          <Mark tone="critical" word={t("setup.wrongAs")} />
        ) : waitsForRouter ? (
          <Mark tone="warning" word={t("setup.waits")} />
        ) : (
          <Mark tone={tones[verdict]} word={t(`setup.${verdict}`, { address })} />
        )}
      </h2>
      <ol class="steps">
        {findingsOf(pool, test).map(({ tone, word, quoted }) => (
          <li>
            <Mark tone={tone} word={t(`setup.step.${tone}`)} />
            <div>
              {word}
              <QuotedLine text={quoted} />
            </div>
          </li>
        ))}
      </ol>
      <p class="muted">
        {t("setup.at")} <Clock at={test.at} />.{" "}
        {temporary === undefined ? null : t(`setup.${temporary}`, { service })}
      </p>
      {verdict === "fails" || test.isRestricted ? null : (
        <div>
          <p class="lead">{isOpen ? t("setup.outside", { port: String(port) }) : t("setup.next")}</p>
          <Code text={isOpen ? shell`nc -vz ${address} ${port}` : exposeCommand} />
        </div>
      )}
    </>
  );
}

function findingsOf(pool: string, test: AddressTest): Finding[] {
  const { service = "", refusal, tries = [], why } = test;
  const found: Finding[] = [{ tone: "good", word: t("setup.exists", { pool }) }];
  for (const step of test.steps) found.push(findingOf(step, service));
  if (refusal)
    found.push({ tone: "warning", word: t("setup.noService"), quoted: refusal.message || undefined });
  if (test.isRestricted) found.push({ tone: "warning", word: t("setup.restricted") });
  for (const each of tries) found.push({ tone: tryTones[each.verdict], word: words.reason(each.why) });
  if (why && !tries.some((each) => each.why.code === why.code))
    found.push({ tone: "critical", word: words.reason(why) });
  return found;
}

function findingOf(step: TestStep, service: string): Finding {
  const tone = step.hasPassed ? "good" : "critical";
  if (step.step === "sessions") {
    const { up, total, error } = step;
    const cause = error ? `: ${words.sessionCause(error)}` : "";
    return { tone, word: t("setup.sessions", { up, total }) + cause, quoted: error?.text };
  }
  const why = step.why ? ` ${words.reason(step.why)}` : "";
  if (step.step !== "address")
    return { tone, word: t(`setup.by.${step.step}`, { nodes: step.nodes.join(", ") }) + why };
  const { address } = step;
  return {
    tone,
    word: step.hasPassed ? t("setup.has", { service, address }) : t("setup.waitsFor", { service }) + why,
  };
}

const routers = [
  { program: "frr", title: "FRR", wasRun: true },
  { program: "bird", title: "BIRD", wasRun: true },
  { program: "routeros", title: "RouterOS 7.20+", wasRun: false },
  { program: "vyos", title: "VyOS 1.4+", wasRun: false },
] as const;

/** The router's configuration, to copy. */
export function RouterTexts({ side }: { side: RouterSide }) {
  return (
    <>
      <p class="lead">
        {t("router.hint")} {side.hasPassword ? t("router.password") : null}
      </p>
      <p>
        <Prose text={t("router.firewall")} />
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
