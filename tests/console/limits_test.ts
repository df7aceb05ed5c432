/** Large input in the editor, on a running controller. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout } from "bun:test";
import { resources } from "#k8s/mod.ts";
import { ownNamespace, TestCluster } from "../integration/controller_support.ts";
import { eventually } from "../support/eventually.ts";
import { noBrowser, test, useBrowser } from "./browser.ts";
import { FormClient } from "./form_client.ts";

setDefaultTimeout(120_000);
let cluster: TestCluster;
let origin: string;
let admin: FormClient;

beforeAll(async () => {
  cluster = await TestCluster.start();
  origin = `http://127.0.0.1:${(await cluster.startController()).port}`;
  cluster.api.addToken("admin", { username: "admin", groups: ["system:masters"] });
  // The first login loads the console, which can outlast the check of the token.
  admin = await eventually("the admin is logged in", () =>
    FormClient.login(origin, "admin").catch(() => false),
  );
});
afterAll(() => cluster.stop());

const times = (count: number, line: (index: number) => string): string[] =>
  Array.from({ length: count }, (_, index) => line(index));
const head = "apiVersion: metallb.io/v1beta1\nkind: IPAddressPool\nmetadata:\n  name: large\n";
const pool = (ranges: string[]): string => `${head}spec:\n  addresses:\n    - ${ranges.join("\n    - ")}\n`;
const preview = (text: string, more: Record<string, string> = {}) =>
  admin.open("/preview", { kind: "IPAddressPool", source: "text", text, ...more });

test.each([
  [
    "labels",
    `${head}  labels:\n${times(90_000, (index) => `    k${index}: v\n`).join("")}`,
    "more than 15000 lines",
  ],
  ["nodes without a comma", `a: [${"[]".repeat(100_000)}]`, "more than 15000 lines"],
  ["aliases", `a: &a x\nb: [${"*a,".repeat(101)}]`, "more than 100 times"],
  ["copies by aliases", `a: &a [${"x,".repeat(1_000)}]\nb: [${"*a,".repeat(20)}]`, "more than 15000 values"],
  ["documents", "---\n".repeat(1_000), "more than 100 documents"],
  ["JSON objects", "{}".repeat(1_000), "more than 100 documents"],
  ["bytes", `# ${"x".repeat(1_600_000)}`, "larger than 1.5 MiB"],
])("a text with too many %s is refused with the limit, and stays in the editor", async (_, text, limit) => {
  const { status, text: said, fields } = await preview(text);
  expect(status).toBe(422);
  expect(new RegExp(`too large for the console, so use kubectl: [^.]*${limit}`).test(said)).toBe(true);
  expect(fields.text === text).toBe(true);
});

test.each([
  ["quotation marks", { text: '"'.repeat(1_000_000) }],
  ["lines in a field", { source: "fields", "field:spec/addresses": "a\n".repeat(20_000) }],
  ["fields", Object.fromEntries(times(20_000, String).map((name) => [name, ""]))],
])("a form with too many %s gets a short answer", async (_, form) => {
  const { status, text, html } = await preview(pool(["10.0.0.0/24"]), form);
  expect([status, text]).toEqual([413, expect.stringContaining("too large for the console")]);
  expect(html.length).toBeLessThan(1_000);
});

const ranges = (count: number, prefix: string): string[] =>
  times(count, (index) => `${prefix}:${index}::/120`);

test("a pool with the most ranges is within the limits", async () => {
  expect((await preview(pool(ranges(10_000, "2001:db8:1")))).status).toBe(200);
});

test("the preview of a large change counts the lines that it leaves out, and the change can be applied", async () => {
  await admin.apply(await preview(pool(ranges(600, "2001:db8:1"))));
  const editor = await admin.open("/configuration/edit/IPAddressPool/large");
  const changed = await admin.preview(editor, { "spec/addresses": ranges(600, "2001:db8:2").join("\n") });
  expect(changed.html.match(/<code data-is/g)).toHaveLength(500);
  expect(changed.text).toContain("Lines that it adds: 600. Lines that it removes: 103.");
  expect((await admin.apply(changed)).status).toBe(303);
  await cluster.client.remove(resources.ipAddressPools, "large", ownNamespace);
});

test("a refusal names the first hundred faults", async () => {
  const { text } = await preview(pool(times(1_000, (index) => `x${index}`)));
  expect(text.match(/is neither a CIDR nor a range/g)).toHaveLength(100);
});

test("a stored object that is too large does not open in the editor", async () => {
  const labels = Object.fromEntries(times(20_000, (index) => `k${index}`).map((key) => [key, "v"]));
  await cluster.client.create(resources.bfdProfiles, {
    ...{ apiVersion: "metallb.io/v1beta1", kind: "BFDProfile" },
    metadata: { name: "labelled", namespace: ownNamespace, labels },
  });
  const { status, text } = await admin.open("/configuration/edit/BFDProfile/labelled");
  expect([status, text]).toEqual([422, expect.stringContaining("too large for the console")]);
});

describe.skipIf(noBrowser !== undefined)(`in a browser${noBrowser ? ` (${noBrowser})` : ""}`, () => {
  const browser = useBrowser();

  test("a form that the server cannot read stays as it is, below the reason", async () => {
    const page = await browser.context.newPage();
    await page.goto(`${origin}/login?token=admin&next=/configuration/new/IPAddressPool`);
    await page.getByRole("button", { name: "Edit as YAML" }).click();
    const editor = page.locator("#object-text");
    // Each syllable takes nine bytes in a form.
    const text = "# 가나다라마바사아자차\n".repeat(50_000);
    // The browser would spend seconds of CPU time on each layout of so much Korean text.
    await editor.evaluate((area) => area.style.setProperty("content-visibility", "hidden"));
    await editor.evaluate((area, value) => void Object.assign(area, { value }), text);
    await page.getByRole("button", { name: "Preview" }).click();
    await page.locator("#notice", { hasText: "larger than 4,096 KiB" }).waitFor();
    expect(await editor.evaluate((area) => area.value.length)).toBe(text.length);
    expect(new URL(page.url()).pathname).toBe("/configuration/new/IPAddressPool");
  });
});
