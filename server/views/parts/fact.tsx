/** @jsxImportSource hono/jsx */
import type { Child } from "hono/jsx";

interface FactProps {
  name: Child;
  kind?: "number" | "address";
  isWide?: boolean;
  children: Child;
}

/** A term and its value, in a `dl`. */
export function Fact({ name, kind, isWide, children }: FactProps) {
  return (
    <div class={isWide ? "wide" : undefined}>
      <dt>{name}</dt>
      <dd class={kind}>{children}</dd>
    </div>
  );
}
