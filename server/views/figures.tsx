/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { servicePhases } from "#core/cluster/mod.ts";
import type { Overview, ServiceQuery } from "#core/report/mod.ts";
import { downCount, sessionCondition } from "#core/report/shapes/mod.ts";
import { Mark, type Tone } from "./parts/inline.tsx";
import { servicesPath } from "./paths.ts";
import { t } from "./reader.ts";

/** Whether the Services, the nodes and the BGP sessions work, in one statement each. */
export function Figures({ overview }: { overview: Overview }) {
  return (
    <ul id="figures" class="figures">
      <ServiceFigure {...overview} />
      <NodeFigure {...overview} />
      {overview.sessions.length > 0 && <SessionFigure {...overview} />}
    </ul>
  );
}

function Figure({ tone, text, href, children }: { tone: Tone; text: string; href: string; children: Child }) {
  return (
    <li>
      <a class="figure" href={href}>
        <Mark tone={tone} word={text} />
      </a>
      <p>{children}</p>
    </li>
  );
}

/** A Service that cannot be checked is no fault, so the statement counts the answering ones only if that is all of them. */
function ServiceFigure({ services }: Overview) {
  const { total, reachable, answering, lost = 0, losing = 0, mayLose = 0 } = services;
  const pending = services.pending - lost;
  const down = downCount(services);
  const link = (state: ServiceQuery["state"], text: string) => <a href={servicesPath({ state })}>{text}</a>;
  const unchecked = reachable - answering - losing;
  const isAllWell = total > 0 && answering === total;
  const calmTone = losing + pending > 0 ? "warning" : answering > 0 ? "good" : "idle";
  const calmText = isAllWell ? t("figures.allAnswer", { count: total }) : t("figures.noneDown");
  return (
    <Figure
      tone={down > 0 ? "critical" : calmTone}
      text={down > 0 ? t("figures.down", { count: down, total }) : calmText}
      href={servicesPath({ state: down > 0 ? "down" : "all" })}
    >
      {losing > mayLose && link("losing", t("figures.losing", { count: losing - mayLose }))}
      {mayLose > 0 && link("losing", t("figures.may-lose", { count: mayLose }))}
      {pending > 0 && link("pending", t("figures.pending", { count: pending }))}
      {answering > 0 && !isAllWell && link("answers", t("figures.answering", { count: answering }))}
      {unchecked > 0 && link("unchecked", t("figures.unchecked", { count: unchecked }))}
      {servicePhases.map((phase) =>
        services[phase] ? link(phase, t(`figures.${phase}`, { count: services[phase] })) : null,
      )}
    </Figure>
  );
}

/** Those about which nothing is known are left out of the fraction. */
function fractionOf(well: number, known: number): { tone: Tone; count: number; total: number } {
  return { tone: known === 0 ? "idle" : well < known ? "critical" : "good", count: well, total: known };
}

function NodeFigure({ speakers }: Overview) {
  const { working = [], off = [], unknown = [] } = Object.groupBy(speakers, ({ condition }) => condition);
  const { tone, ...fraction } = fractionOf(working.length, speakers.length - off.length - unknown.length);
  const others = {
    networkFault: speakers.filter(({ networkFault }) => networkFault).length,
    drained: speakers.filter(({ isDraining }) => isDraining).length,
    off: off.length,
    unknown: unknown.length,
  };
  const isUnknown = tone === "idle" && unknown.length > 0;
  return (
    <Figure
      tone={tone}
      text={isUnknown ? t("figures.nodesUnknown") : t("figures.nodes", fraction)}
      href="/speakers"
    >
      {(Object.keys(others) as (keyof typeof others)[]).map(
        (kind) => others[kind] > 0 && <span>{t(`figures.${kind}`, { count: others[kind] })}</span>,
      )}
    </Figure>
  );
}

function SessionFigure({ sessions }: Overview) {
  const { up = [], unknown = [] } = Object.groupBy(sessions, sessionCondition);
  const { tone, ...fraction } = fractionOf(up.length, sessions.length - unknown.length);
  const text = tone === "idle" ? t("figures.sessionsUnknown") : t("figures.sessions", fraction);
  return (
    <Figure tone={tone} text={text} href="/bgp">
      {unknown.length > 0 && <span>{t("figures.unknown", { count: unknown.length })}</span>}
    </Figure>
  );
}
