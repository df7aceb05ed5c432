/** @jsxImportSource hono/jsx */

import type { Overview } from "#core/report/mod.ts";
import type { OtherComponents, ProbeOutcome, ProbeQuestion, ProbeResult, WebhookAnswer } from "../ports.ts";
import { slowForm } from "./actions/change_button.tsx";
import { postTo } from "./hx.ts";
import { Section } from "./parts/blocks.tsx";
import { Clock, Mark, Quoted, type Tone } from "./parts/inline.tsx";
import { column, ListTable } from "./parts/table.tsx";
import { safeModePath } from "./paths.ts";
import { may, now, t, words } from "./reader.ts";

interface DiagnosticsProps {
  overview: Overview;
  otherComponents: OtherComponents;
  /** The values of the form. */
  question: Partial<ProbeQuestion>;
  outcome?: ProbeOutcome;
  hasWebhook: boolean;
  /** The answer to a test message. */
  notified?: WebhookAnswer;
}

/** Problems in the cluster, a question to the network from one node, safe mode, and the support bundle. */
export function DiagnosticsPage(props: DiagnosticsProps) {
  const mayAsk = may("create", { kind: "pods/proxy" }) || may("create", { kind: "IPAddressPool" });
  return (
    <div class="stack">
      {mayAsk || props.outcome ? <Probe {...props} /> : null}
      <Preflight {...props} />
      <Notifications {...props} />
      <Section name="safe-mode" title={t("safeMode.title")} hint={t("safeMode.hint")}>
        <a class="button" href={safeModePath}>
          {t("safeMode.open")}
        </a>
      </Section>
      <Section name="bundle" title={t("bundle.title")} hint={t("bundle.hint")}>
        <form class="actions" {...postTo("/diagnostics/bundle")} {...slowForm}>
          <button type="submit">{t("bundle.download")}</button>
        </form>
      </Section>
    </div>
  );
}

function Notifications({ hasWebhook, notified }: DiagnosticsProps) {
  const finding: Finding | undefined = notified && {
    tone: notified.isAccepted ? "good" : "critical",
    word: t(notified.isAccepted ? "notification.accepted" : "notification.failed"),
    quoted: notified.text,
  };
  return (
    <Section name="notifications" title={t("notification.title")} hint={t("notification.hint")}>
      {hasWebhook && may("create", { kind: "IPAddressPool" }) ? (
        <form class="actions" {...postTo("/diagnostics/notification")} {...slowForm}>
          <button type="submit">{t("notification.send")}</button>
        </form>
      ) : (
        <a class="button" href={`/manual/${words.language === "ko" ? "ko/" : ""}monitoring.md`}>
          {t("notification.setUp")}
        </a>
      )}
      {finding && <ProbeAnswer findings={[finding]} />}
    </Section>
  );
}

function Probe({ overview, question, outcome }: DiagnosticsProps) {
  const nodes = overview.speakers.filter(({ answers }) => answers);
  return (
    <Section name="probe" title={t("probe.title")} hint={t("probe.hint")}>
      <form id="probe-form" class="question" {...postTo("/diagnostics/probe")}>
        <p class="field">
          <label for="probe-node">{t("column.node")}</label>
          <select id="probe-node" name="node" required>
            {nodes.map(({ node }) => (
              <option value={node} selected={node === question.node}>
                {node}
              </option>
            ))}
          </select>
        </p>
        <p class="field">
          <label for="probe-address">{t("column.address")}</label>
          <input id="probe-address" name="address" required value={question.address} autocomplete="off" />
        </p>
        <p class="field">
          <label for="probe-port">{t("probe.port")}</label>
          <input id="probe-port" name="port" type="number" min="1" max="65535" value={question.port} />
        </p>
        <button type="submit">{t("probe.ask")}</button>
      </form>
      {outcome === undefined ? null : <ProbeAnswer findings={explain(question, outcome)} />}
    </Section>
  );
}

export interface Finding {
  tone: Tone;
  word: string;
  /** Original text of the speaker or the kernel. */
  quoted?: string | undefined;
}

function ProbeAnswer({ findings }: { findings: readonly Finding[] }) {
  return (
    <div role="status">
      <ul class="calm verdicts">
        {findings.map(({ tone, word, quoted }) => (
          <li>
            <Mark tone={tone} word={`${wordOf(tone)}:`} /> {word}{" "}
            {quoted === undefined ? null : <Quoted text={quoted} />}
          </li>
        ))}
      </ul>
    </div>
  );
}

/** Explains the answer in sentences. */
function explain(question: Partial<ProbeQuestion>, outcome: ProbeOutcome): Finding[] {
  const { node = "", address = "", port = 0 } = question;
  if (!outcome.ok) {
    const word = t(`probe.${outcome.why}`, { node, address });
    return [{ tone: "warning", word, quoted: outcome.message }];
  }
  const { result } = outcome;
  if (result.kind === "neighbours") return explainNeighbours(node, address, result);
  const { isOpen, tookMs: ms, why: quoted } = result;
  const values = { node, address, port: String(port), ms };
  return isOpen
    ? [{ tone: "good", word: t("probe.open", values) }]
    : [{ tone: "critical", word: t("probe.closed", values), quoted }];
}

function explainNeighbours(
  node: string,
  address: string,
  { answers, announcers, problems }: Extract<ProbeResult, { kind: "neighbours" }>,
): Finding[] {
  const found = answers.map(({ mac, node = "", interface: on, tookMs: ms }): Finding => {
    const values = { mac, node, interface: on, ms };
    if (node === "") return { tone: "critical", word: t("probe.stranger", values) };
    return announcers.includes(node)
      ? { tone: "good", word: t("probe.announcer", values) }
      : { tone: "warning", word: t("probe.otherNode", values) };
  });
  if (found.length > 1) found.unshift({ tone: "critical", word: t("probe.several", { address }) });
  if (found.length === 0) found.push(explainSilence(node, address, announcers));
  return [
    ...found,
    ...problems.map((quoted): Finding => ({ tone: "warning", word: t("probe.problem"), quoted })),
  ];
}

function explainSilence(node: string, address: string, announcers: string[]): Finding {
  if (announcers.includes(node)) return { tone: "info", word: t("probe.itself", { node, address }) };
  return announcers.length === 0
    ? { tone: "info", word: t("probe.nobody", { address }) }
    : { tone: "critical", word: t("probe.mute", { address, announcers: announcers.join(", ") }) };
}

interface Check {
  tone: Tone;
  title: string;
  found: string;
}

/** What other components must do for MetalLB to work. Problems of our own are on the overview. */
function Preflight({ overview, otherComponents }: DiagnosticsProps) {
  const { kubeProxy, hasOldConfig } = otherComponents;
  const checks: Check[] = [
    { tone: proxyTones[kubeProxy], title: "kube-proxy", found: t(`check.proxy.${kubeProxy}`) },
  ];
  if (hasOldConfig && overview.pools.length === 0)
    checks.push({ tone: "warning", title: "ConfigMap config", found: t("check.oldConfig") });
  return (
    <Section name="check" title={t("check.components")}>
      <p class="muted lead">
        {t("check.at")} <Clock at={now()} /> · <a href="/diagnostics">{t("check.again")}</a>
      </p>
      <ListTable<Check>
        caption={t("check.components")}
        rows={checks}
        columns={[
          column.text(t("column.state"), 8, ({ tone }) => <Mark tone={tone} word={wordOf(tone)} />),
          column.header(t("check.what"), 14, ({ title }) => title),
          column.long(t("check.result"), "rest", ({ found }) => found),
        ]}
      />
    </Section>
  );
}

const proxyTones: Record<OtherComponents["kubeProxy"], Tone> = {
  fine: "good",
  everywhere: "critical",
  absent: "info",
  unread: "info",
};

function wordOf(tone: Tone): string {
  return tone === "good" || tone === "idle" ? t("membership.well") : t(`severity.${tone}`);
}
