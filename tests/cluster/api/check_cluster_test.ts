/** The dry run of `metallb check cluster`, on an API server that enforces `baseline` except in `default`. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { metallbCommand } from "../../program.ts";
import { run } from "../../support/run.ts";
import { temporaryDirectory } from "../../support/temporary.ts";
import { baselineFlags, ControlPlane } from "../harness/control_plane.ts";
import { pool } from "./support.ts";

const lacking = ControlPlane.missing();
const timeoutMs = 180_000;

describe.skipIf(lacking !== undefined)(`metallb check cluster${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let plane: ControlPlane;
  const check = (...flags: string[]) =>
    run([...metallbCommand, "check", "cluster", ...flags], { env: plane.env, timeoutMs });
  // There is no kube-controller-manager to make it.
  const addAccount = (namespace: string) =>
    plane.kubectl("-n", namespace, "create", "serviceaccount", "default");
  beforeAll(async () => {
    plane = await ControlPlane.start(undefined, baselineFlags(temporaryDirectory("admission"), ["default"]));
    for (const namespace of ["default", "kube-public"]) await addAccount(namespace);
  }, timeoutMs);
  afterAll(() => plane?.[Symbol.asyncDispose]());

  test(
    "asks for the label until the namespace has it, and stores nothing",
    async () => {
      expect((await check("--namespace=lb")).stdout).toMatch(
        /create namespace lb.*label namespace lb.*enforces baseline/s,
      );
      await plane.kubectl("create", "namespace", "lb");
      await addAccount("lb");
      const { steps } = JSON.parse((await check("--namespace=lb", "--json")).stdout);
      const { commands } = steps.find(({ name }) => name === "namespace");
      expect(commands).toHaveLength(1);
      await plane.kubectl(...commands[0].split(" ").slice(1));
      const { stdout, code } = await check("--namespace=lb", "--verbose");
      expect(stdout).toContain("admitted a speaker");
      expect(stdout).not.toContain("kubectl");
      expect(code).toBe(0);
      expect(await plane.kubectl("get", "pods", "-A", "-o=name")).toBe("");
    },
    timeoutMs,
  );

  test(
    "without rights says what is not known, and ends with 1",
    async () => {
      const config = JSON.parse(readFileSync(plane.kubeconfig, "utf8"));
      config.users[0].user.token = (await plane.kubectl("create", "token", "default")).trim();
      const file = join(plane.layout.directory, "without-rights");
      writeFileSync(file, JSON.stringify(config));
      const { stdout, code } = await check("--kubeconfig", file, "--verbose");
      expect(stdout).toMatch(/label namespace.*not known +nodes:.*not known +psa:.*cannot create/s);
      expect(stdout).not.toMatch(/OK +(psa|proxy|nodes)/);
      expect(code).toBe(1);
    },
    timeoutMs,
  );

  test(
    "still validates a folder of that name",
    async () => {
      const { directory } = plane.layout;
      mkdirSync(join(directory, "cluster"));
      writeFileSync(join(directory, "cluster", "pool.yaml"), pool("bad", "banana"));
      const { stdout, stderr } = await run(["env", "-C", directory, ...metallbCommand, "check", "cluster"], {
        env: plane.env,
      });
      expect(stdout).toContain("1 rejected");
      expect(stderr).toContain("run this in another folder");
    },
    timeoutMs,
  );
});
