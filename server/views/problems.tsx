/** @jsxImportSource hono/jsx */

import { problemCodes } from "#core/problem/mod.ts";
import type { Problem, Remedy } from "#core/report/mod.ts";
import { effectTexts, problemDetails, problemEntry, problemTitle } from "../problem_text.ts";
import { ChangeButton } from "./actions/change_button.tsx";
import { Folded } from "./parts/folded.tsx";
import { Ago, Mark, Quoted, ServiceLink } from "./parts/inline.tsx";
import { ReasonList } from "./parts/reason_list.tsx";
import { editPath, innerPath } from "./paths.ts";
import { may, t, words } from "./reader.ts";

/** More cards would push the map off the screen, so they are folded. */
const shownMax = 3;

/** A card for each cause, most harmful first. */
export function ProblemCards({ problems }: { problems: readonly Problem[] }) {
  const cards = (some: readonly Problem[]) => (
    <ul class="cards">
      {some.map((problem) => (
        <Card problem={problem} />
      ))}
    </ul>
  );
  const rest = problems.slice(shownMax);
  return (
    <>
      {cards(problems.slice(0, shownMax))}
      {rest.length === 0 ? null : (
        <details id="more-problems" class="more-cards">
          <summary>
            <Mark tone={rest[0]?.severity ?? "info"} word={t("problems.more", { count: rest.length })} />
          </summary>
          {cards(rest)}
        </details>
      )}
    </>
  );
}

function Card({ problem }: { problem: Problem }) {
  const { code, severity, why, refusals, since, effect, remedy, href } = problem;
  const { ours, quoted } = problemDetails(problem, words);
  const effects = effectTexts(problem, words);
  const { title, subject } = problemTitle(problem, words);
  const examples = effect?.services.filter((service) => service !== problem.subject) ?? [];
  return (
    <li data-severity={severity}>
      <p class="card-head">
        <Mark tone={severity} word={effects.join(" · ") || title} />
        <span class="number muted">{since === undefined ? null : <Ago at={since} />}</span>
      </p>
      <h3>
        <a href={innerPath(href)}>
          <span class="visually-hidden">{t(`severity.${severity}`)}: </span>
          {effects.length > 0 && `${title}: `}
          <bdi>{subject}</bdi>
        </a>
      </h3>
      <div class="cause">
        {why === undefined ? null : <ReasonList why={why} refusals={refusals} isHeadlineOnly />}
        <Folded details={quoted === undefined ? ours : [...ours, <Quoted text={quoted} />]} />
      </div>
      <RemedyText text={words.remedy(problem)} />
      <div class="card-foot">
        {remedy === undefined ? null : <RemedyButton remedy={remedy} about={subject} />}
        {examples.length === 0 ? null : (
          <span class="clip muted">
            {examples.map((service) => (
              <ServiceLink service={service} />
            ))}
          </span>
        )}
        <ProblemCodeLink code={code} />
      </div>
    </li>
  );
}

export function RemedyText({ text }: { text: string }) {
  return (
    <p class="remedy">
      <strong>{t("problems.remedy")}:</strong> {text}
    </p>
  );
}

/** To the problem's entry in the manual. */
export function ProblemCodeLink({ code }: { code: string }) {
  return (
    <a class="tag code" href={`/problems#${code}`}>
      {code}
    </a>
  );
}

function RemedyButton({ remedy, about }: { remedy: Remedy; about: string }) {
  const { target, patch, object } = remedy;
  const label = words.reason(remedy.label);
  if (patch) return <ChangeButton change={{ what: "patch", target, patch }} label={label} about={about} />;
  if (object) {
    const text = JSON.stringify(object);
    return (
      <ChangeButton
        change={{ what: "create", kind: target.kind, text }}
        target={target}
        label={label}
        about={about}
      />
    );
  }
  if (!may("patch", target)) return null;
  return (
    <a class="button" href={editPath(target)} aria-label={`${label}: ${about}`}>
      {label}
    </a>
  );
}

/** docs/problems.md as a page, so that a card can link to it in a cluster without internet. */
export function ProblemHelpPage() {
  return (
    <div class="stack">
      <p class="muted">{t("help.intro")}</p>
      {problemCodes.map((code) => {
        const { title, message, remedy, facts } = problemEntry(code, words);
        return (
          <section id={code} class="help">
            <h2>
              {title} <small class="tag">{code}</small>
            </h2>
            <p>{message}</p>
            <RemedyText text={remedy} />
            <p class="muted">{facts.join(" ")}</p>
          </section>
        );
      })}
    </div>
  );
}
