/** @jsxImportSource hono/jsx */

import { isFinding } from "#core/config/mod.ts";
import type { TraceStep } from "#core/ipam/mod.ts";
import { Mark, Sentence, type Tone } from "./parts/inline.tsx";
import { poolPath } from "./paths.ts";
import { t, words } from "./reader.ts";

const stages = ["service", "pool", "address", "advertisement", "node", "announcer"] as const;

const tones: Record<TraceStep["verdict"], Tone> = {
  chosen: "good",
  noted: "info",
  skipped: "idle",
  blocked: "critical",
};

/** Steps of a stage in order of importance. */
const weight: Record<TraceStep["verdict"], number> = { blocked: 0, chosen: 1, noted: 2, skipped: 3 };
const stepsShownMax = 6;

/**
 * The path of a decision from the Service to its announcer: for each stage the options, the result and the reason. A
 * stage that was never reached is shown as such, because the problem is just before it.
 */
export function PathView({ trace }: { trace: readonly TraceStep[] }) {
  if (trace.length === 0) return <p class="muted">{t("path.none")}</p>;
  const groups = stages.map((stage) => ({ stage, steps: trace.filter((step) => step.stage === stage) }));
  const last = groups.findLastIndex(({ steps }) => steps.length > 0);
  // Stages without steps are left out, except the one where the path ends.
  const shown = groups.filter(({ steps }, index) => steps.length > 0 || index === last + 1);
  return (
    <ol class="path">
      {shown.map(({ stage, steps }, index) => (
        <Stage stage={stage} steps={steps} isPassed={shown.slice(index + 1).some(isTaken)} />
      ))}
    </ol>
  );
}

interface StageProps {
  stage: TraceStep["stage"];
  steps: TraceStep[];
  /** A later stage has a result, so this one was passed. */
  isPassed: boolean;
}

function isTaken({ steps }: { steps: readonly TraceStep[] }): boolean {
  return steps.some((step) => step.verdict === "chosen");
}

function Stage({ stage, steps, isPassed }: StageProps) {
  const sorted = steps.toSorted((a, b) => weight[a.verdict] - weight[b.verdict]);
  const shown = sorted.filter(({ why }) => why.code !== "announce.lost").slice(0, stepsShownMax);
  const rest = sorted.filter((step) => !shown.includes(step));
  return (
    <li data-verdict={isPassed && !isPartlyBlocked(stage, steps) ? "chosen" : stageOutcome(steps, isPassed)}>
      <h3>{t(`path.${stage}`)}</h3>
      {steps.length === 0 ? <p class="muted">{t("path.notReached")}</p> : null}
      <Steps steps={shown} />
      {rest.length === 0 ? null : (
        <details>
          <summary>{t("nodes.more", { count: rest.length })}</summary>
          <Steps steps={rest} />
        </details>
      )}
    </li>
  );
}

function Steps({ steps }: { steps: readonly TraceStep[] }) {
  return (
    <ul>
      {steps.map((step) => (
        <li data-verdict={step.verdict}>
          <StepMark step={step} />
          <Subject step={step} />
          <span class="sentence">
            <Sentence text={words.reason(step.why)} />
          </span>
        </li>
      ))}
    </ul>
  );
}

/** A pool links to its page if it exists. */
function Subject({ step }: { step: TraceStep }) {
  const { stage, subject, why } = step;
  const isPool =
    stage === "pool" && subject !== "" && why.code !== "pool.unknown" && why.code !== "pool.none";
  return <span class="subject">{isPool ? <a href={poolPath(subject)}>{subject}</a> : subject}</span>;
}

/** A node that may not announce is excluded; any other blocked step ends the path. */
function StepMark({ step }: { step: TraceStep }) {
  if (step.verdict === "noted" && isFinding(step.why))
    return <Mark tone="warning" word={t("severity.warning")} />;
  if (step.stage === "node" && step.verdict === "blocked") {
    return <Mark tone="idle" word={t("verdict.excluded")} />;
  }
  return <Mark tone={tones[step.verdict]} word={t(`verdict.${step.verdict}`)} />;
}

/** The decision went on although a part was blocked. In the other stages one suitable pool or node is enough. */
function isPartlyBlocked(stage: TraceStep["stage"], steps: readonly TraceStep[]): boolean {
  return (stage === "service" || stage === "announcer") && steps.some(({ verdict }) => verdict === "blocked");
}

/** The result of the stage, drawn on the line between the stages. */
function stageOutcome(
  steps: readonly TraceStep[],
  isPassed: boolean,
): TraceStep["verdict"] | "partly" | "none" {
  const [first] = steps;
  if (first && isPartlyBlocked(first.stage, steps) && (isPassed || isTaken({ steps }))) return "partly";
  const verdicts = steps.map((step) => step.verdict);
  return (["chosen", "blocked", "noted", "skipped"] as const).find((one) => verdicts.includes(one)) ?? "none";
}
