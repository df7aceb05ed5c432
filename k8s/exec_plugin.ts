/** Credential plugins of a kubeconfig (kubernetes.io, "client-go credential plugins"). */

import { dirname, resolve } from "node:path";
import { isatty } from "node:tty";
import * as v from "valibot";
import type { Clock } from "#clock/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Access } from "./credentials.ts";

export const execSchema = v.looseObject({
  command: v.string(),
  args: v.nullish(v.array(v.pipe(v.union([v.string(), v.number(), v.boolean()]), v.transform(String))), []),
  env: v.nullish(v.array(v.object({ name: v.string(), value: v.unknown() })), []),
  apiVersion: v.nullish(v.string(), "client.authentication.k8s.io/v1beta1"),
  interactiveMode: v.nullish(v.picklist(["Never", "IfAvailable", "Always"]), "IfAvailable"),
  provideClusterInfo: v.nullish(v.boolean(), false),
  installHint: v.nullish(v.string()),
});

const text = v.nullish(v.string());
const credentialSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    status: v.object({
      token: text,
      clientCertificateData: text,
      clientKeyData: text,
      expirationTimestamp: text,
    }),
  }),
);

interface Plugin {
  readonly exec: v.InferOutput<typeof execSchema>;
  /** The kubeconfig, and the user's name in it. */
  readonly file: string;
  readonly user: string;
  /** For `provideClusterInfo`. */
  cluster(): Promise<object>;
}

/**
 * Runs the plugin when there are no credentials, or they have expired; all requests wait for the same run. A plugin that
 * may ask at the terminal runs at once, so that typing counts against no time limit.
 */
export async function accessByExec(plugin: Plugin, clock: Clock): Promise<() => Promise<Access>> {
  const { command, installHint, interactiveMode } = plugin.exec;
  const program = command.includes("/") ? resolve(dirname(plugin.file), command) : command;
  if (!Bun.which(program))
    throw failure(plugin, `which is not installed${installHint ? `. ${installHint.trim()}` : ""}`);
  const isInteractive = interactiveMode !== "Never" && isatty(0);
  if (interactiveMode === "Always" && !isInteractive)
    throw failure(plugin, "which has interactiveMode Always, but standard input is not a terminal");

  let current: Promise<Access> | undefined;
  let expiresAt = Number.POSITIVE_INFINITY;
  const renew = async (): Promise<Access> => {
    expiresAt = Number.POSITIVE_INFINITY;
    try {
      const result = await run(plugin, program, isInteractive);
      expiresAt = result.expiresAt;
      return result.access;
    } catch (error) {
      current = undefined;
      throw error;
    }
  };
  const access = (): Promise<Access> => {
    if (!current || clock.now() >= expiresAt) current = renew();
    return current;
  };
  if (isInteractive) await access();
  return access;
}

async function run(
  plugin: Plugin,
  program: string,
  interactive: boolean,
): Promise<{ access: Access; expiresAt: WallMs }> {
  const { args, env, apiVersion, provideClusterInfo } = plugin.exec;
  const spec = { interactive, cluster: provideClusterInfo ? await plugin.cluster() : undefined };
  const child = Bun.spawn([program, ...args], {
    env: {
      ...process.env,
      ...Object.fromEntries(env.map(({ name, value }) => [name, String(value ?? "")])),
      KUBERNETES_EXEC_INFO: JSON.stringify({ kind: "ExecCredential", apiVersion, spec }),
    },
    // Its prompts and errors are for the user.
    stdio: [interactive ? "inherit" : "ignore", "pipe", "inherit"],
  });
  const [output, code] = await Promise.all([child.stdout.text(), child.exited]);
  if (code !== 0) throw failure(plugin, `which ended with exit code ${code}`);
  // The output may be a secret, so no message quotes it.
  const parsed = v.safeParse(credentialSchema, output);
  const status = parsed.success ? parsed.output.status : {};
  const { token, clientCertificateData: cert, clientKeyData: key, expirationTimestamp } = status;
  if (!token && !(cert && key))
    throw failure(
      plugin,
      "which printed no ExecCredential with status.token, or with a certificate and its key",
    );
  return {
    access: {
      tls: cert && key ? { cert, key } : {},
      headers: token ? { Authorization: `Bearer ${token}` } : {},
    },
    expiresAt: expirationTimestamp ? Date.parse(expirationTimestamp) || 0 : Number.POSITIVE_INFINITY,
  };
}

function failure({ file, user, exec }: Plugin, what: string): Error {
  return new Error(
    `Cannot use kubeconfig "${file}": user "${user}" needs the program "${exec.command}", ${what}`,
  );
}
