/** @jsxImportSource hono/jsx */
import { type Child, createContext, useContext } from "hono/jsx";
import type { Subject, WriteVerb } from "../../ports.ts";

/** Every page is rendered inside it. Without it, as in a console that cannot write, nothing is allowed. */
export const RightsContext = createContext<(verb: WriteVerb, subject: Subject) => boolean>(() => false);

/** Whether the user may do this. Only a component can ask. */
export function may(verb: WriteVerb, subject: Subject): boolean {
  return useContext(RightsContext)(verb, subject);
}

/** Shows its controls to users who may use them. */
export function May({ verb, children, ...subject }: Subject & { verb: WriteVerb; children: Child }) {
  return <>{may(verb, subject) && children}</>;
}
