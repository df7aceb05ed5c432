import type { ShadowReport } from "#core/report/mod.ts";
import type { Session, Sessions } from "../access/sessions.ts";
import type { TokenCheck } from "../access/token_check.ts";
import type { Words } from "../i18n/mod.ts";
import type { Hub } from "../live/hub.ts";
import type { ActionPort, AuthPort, ConsolePort, DiagnosticsPort } from "../ports.ts";
import type { Theme } from "../views/frame.ts";

/** Shared by all routes of the console. */
export interface ConsoleParts {
  port: ConsolePort;
  auth: AuthPort;
  tokens: TokenCheck;
  sessions: Sessions;
  hub: Hub;
  version: string;
  baseUrl: URL | undefined;
  /** Absent: the pages are read-only. */
  actions: ActionPort | undefined;
  /** Absent: there is no diagnostics page. */
  diagnostics: DiagnosticsPort | undefined;
  /** With `--shadow` only. */
  shadow: (() => ShadowReport) | undefined;
}

/** Variables that the middleware sets for each request. */
export interface ConsoleEnv {
  Variables: {
    words: Words;
    theme: Theme;
    session: Session | undefined;
    /** The port, limited to what this user may see. */
    port: ConsolePort;
  };
}
