import { HistoryRecorder, openHistory } from "../history/mod.ts";
import type { ConsoleParts } from "./console_options.ts";
import { sharedSessionKey } from "./session_key.ts";

/** The Secret that the controller's Role allows. */
const secretNameDefault = "metallb-webhook-cert";

/** Starts what cannot wait until somebody opens the console. Returns the key of the logins. */
export function prepareConsole(parts: ConsoleParts): Promise<Uint8Array> {
  const { connection, view, options, log, clock, signal } = parts;
  const { client, namespace } = connection;
  view.askWhileWatched(connection.ask);
  keepHistory(parts);
  return sharedSessionKey({
    secretName: options.webhooks?.secretName || secretNameDefault,
    isReadOnly: options.isShadow === true,
    ...{ client, namespace, log, clock, signal },
  });
}

function keepHistory(parts: ConsoleParts): void {
  const { configuration, speakers, world, view, options, log, clock, signal } = parts;
  const [{ book }, { services }] = [parts.allocation, parts.caches];
  const history = openHistory(options.historyFile, log);
  signal.addEventListener("abort", () => history.close(), { once: true });
  const recorder = new HistoryRecorder({
    ...{ store: history, clock, log },
    states: () => speakers.announcers.states(),
    silent: () => speakers.silent(),
    decision: (service) => book.decision(service),
    service: (service) => services.get(service),
    holdersOf: (address) => world.holdersOf(address),
    configuration: () => configuration.resources(),
    pools: () =>
      view.pools().map(({ name, ipv4, ipv6 }) => ({
        pool: name,
        used: ipv4.used + ipv6.used,
        total: Number(ipv4.total) + Number(ipv6.total),
      })),
    changed: () => view.historyChanged(),
  });
  view.keepHistory(history, recorder);
  recorder.samplePools(signal);
}
