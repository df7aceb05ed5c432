/** The catalogue. Keys are `place.what`; `one|many` chooses by `count`. Both languages have the same placeholders. */

import * as access from "./access.ts";
import * as changes from "./changes.ts";
import * as diagnostics from "./diagnostics.ts";
import * as forecast from "./forecast.ts";
import * as frame from "./frame.ts";
import * as history from "./history.ts";
import * as incidents from "./incidents.ts";
import * as network from "./network.ts";
import * as overview from "./overview.ts";
import * as pools from "./pools.ts";
import * as safeMode from "./safe_mode.ts";
import * as services from "./services.ts";
import * as setup from "./setup.ts";

export const messagesEn = {
  ...access.en,
  ...changes.en,
  ...diagnostics.en,
  ...frame.en,
  ...history.en,
  ...forecast.en,
  ...incidents.en,
  ...network.en,
  ...overview.en,
  ...pools.en,
  ...safeMode.en,
  ...services.en,
  ...setup.en,
} as const;

export const messagesKo: Readonly<Record<keyof typeof messagesEn, string>> = {
  ...access.ko,
  ...changes.ko,
  ...diagnostics.ko,
  ...frame.ko,
  ...history.ko,
  ...forecast.ko,
  ...incidents.ko,
  ...network.ko,
  ...overview.ko,
  ...pools.ko,
  ...safeMode.ko,
  ...services.ko,
  ...setup.ko,
};
