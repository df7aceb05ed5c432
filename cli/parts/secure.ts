import type { Command } from "commander";
import { tlsPolicy } from "#server/tls/mod.ts";
import { boolean, port } from "./flags.ts";

/** In MetalLB's manifests since 0.16 `--port=9120` is the port of metrics over HTTPS. */
export const metallbMetricsPort = 9120;
const standardPort = 7472;

/** Flags of TLS and of metrics over HTTPS. */
export function secureOptions(command: Command): Command {
  return command
    .addOption(port("--secure-metrics-port <port>", "HTTPS port of /metrics; 0 for none", 0))
    .addOption(boolean("--plain-metrics", "serve /metrics over HTTP on --port", true))
    .option("--metrics-cert-dir <folder>", "folder with tls.crt and tls.key for it; default: self-signed", "")
    .option("--tls-min-version <version>", "VersionTLS12 or VersionTLS13", "")
    .option("--tls-cipher-suites <names>", "TLS 1.2 suites by IANA name, separated by commas", "")
    .option("--tls-curve-preferences <numbers>", "curve numbers in order of preference, such as 29,23", "");
}

type Flags = Record<string, string> & { port: unknown; secureMetricsPort: unknown; plainMetrics: unknown };

/** Reads the flags above and `--port`, whose values 9120 and 0 mean the same as in MetalLB. Throws on invalid values. */
export function secureSettings(flags: Flags) {
  const policy = tlsPolicy({
    minVersion: flags.tlsMinVersion,
    cipherSuites: flags.tlsCipherSuites,
    curvePreferences: flags.tlsCurvePreferences,
  });
  // With --secure-metrics-port, 9120 is an ordinary HTTP port.
  const isMetallbs = flags.port === metallbMetricsPort && flags.secureMetricsPort === 0;
  const securePort = isMetallbs ? metallbMetricsPort : (flags.secureMetricsPort as number);
  const settings = {
    port: securePort,
    policy,
    certificateDirectory: flags.metricsCertDir || undefined,
  };
  return {
    policy,
    port: isMetallbs ? standardPort : (flags.port as number) || undefined,
    isPlainMetricsOff: flags.plainMetrics === false,
    ...(securePort !== 0 && { secureMetrics: settings }),
    findings: findingsOf(flags.port as number, isMetallbs),
  };
}

function findingsOf(port: number, isMetallbs: boolean): { given: string; meaning: string }[] {
  if (isMetallbs) {
    const meaning = `metrics over HTTPS, as in MetalLB; everything else is served on ${standardPort}`;
    return [{ given: `--port=${port}`, meaning }];
  }
  if (port !== 0) return [];
  const meaning =
    "nothing listens in the clear: no console, no /metrics, and speakers do not report to the controller";
  return [{ given: "--port=0", meaning }];
}
