/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import { Heading } from "./blocks.tsx";

interface ObjectPageProps {
  /** The attributes that make the page refresh. */
  region: Record<string, string>;
  name: string;
  state: Child;
  /** The main action comes first. */
  actions: Child;
  /** The cause and the remedy, if something is wrong. */
  trouble: Child;
  facts: Child;
  /** Folded sections. */
  details: Child;
  /** The main view, and what follows it unfolded. */
  children: Child;
}

/** The skeleton of the pages of a Service, a node, a pool and a peer. */
export function ObjectPage({
  region,
  name,
  state,
  actions,
  trouble,
  facts,
  details,
  children,
}: ObjectPageProps) {
  return (
    <div {...region} class="stack">
      <Heading title={name}>
        <div id="state" class="state">
          {state}
        </div>
        <div class="actions">{actions}</div>
      </Heading>
      {trouble}
      <dl class="facts">{facts}</dl>
      {children}
      <div class="folds">{details}</div>
    </div>
  );
}

/** A button that opens further actions. */
export function ActionMenu({ label, children }: { label: string; children: Child }) {
  return (
    <details id="more-actions" class="popup">
      <summary class="button">{label}</summary>
      <div>{children}</div>
    </details>
  );
}
