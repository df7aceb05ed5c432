/** The contents of a JUnit report of `bun test`. */
export interface TestReport {
  readonly passed: number;
  readonly failures: readonly Failure[];
  readonly skipped: number;
  /** A group with only skipped tests is listed once; its name has the reason. */
  readonly skippedNames: readonly string[];
}

export interface Failure {
  /** `group > test`; a failed hook has only its group's name. */
  readonly test: string;
  readonly message: string;
}

export async function readReport(junit: string): Promise<TestReport> {
  const failures: Failure[] = [];
  const groups = new Map<string, { skipped: string[]; total: number }>();
  let current = { group: "", name: "" };
  let total = 0;
  let skipped = 0;
  const rewriter = new HTMLRewriter()
    .on("testcase", {
      element(element) {
        total++;
        const name = attribute(element, "name");
        current = { group: attribute(element, "classname"), name: name === hookName ? "" : name };
        const counted = groups.get(current.group) ?? { skipped: [], total: 0 };
        groups.set(current.group, counted);
        if (current.name !== "") counted.total++;
      },
    })
    .on("failure", {
      element(element) {
        failures.push({
          test: fullName(current.group, current.name),
          message: attribute(element, "message"),
        });
      },
    })
    .on("skipped", {
      element() {
        skipped++;
        if (current.name !== "") groups.get(current.group)?.skipped.push(current.name);
      },
    });
  await rewriter.transform(new Response(junit)).text();
  const skippedNames = [...groups].flatMap(([group, { skipped, total }]) =>
    group !== "" && skipped.length === total && total > 1
      ? [`${group} (all ${total})`]
      : skipped.map((name) => fullName(group, name)),
  );
  return { passed: total - failures.length - skipped, failures, skipped, skippedNames };
}

/** A process that is killed writes no report, but has printed a line for each test that ended. */
export function readOutput(output: string): TestReport {
  const testsThat = (verb: string): string[] =>
    [...output.matchAll(new RegExp(`^\\(${verb}\\) (.*?)(?: \\[[\\d.]+m?s\\])?$`, "gm"))].map(
      ([, name = ""]) => name,
    );
  const skippedNames = testsThat("skip");
  return {
    passed: testsThat("pass").length,
    failures: testsThat("fail").map((test) => ({ test, message: "" })),
    skipped: skippedNames.length,
    skippedNames,
  };
}

/** For CI, which must have every program. Only a test whose name says "the kernel lacks" some device may be skipped. */
export function withSkipsAsFailures<Report extends TestReport>(report: Report): Report {
  const failures = report.skippedNames
    .filter((name) => !name.includes("the kernel lacks"))
    .map((test) => ({ test, message: "was skipped, which CI=true does not allow" }));
  return { ...report, failures: [...report.failures, ...failures] };
}

const hookName = "(unnamed)";

function fullName(group: string, name: string): string {
  return [group, name].filter((part) => part !== "").join(" > ");
}

function attribute(element: HTMLRewriterTypes.Element, name: string): string {
  const named: Record<string, string> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };
  return (element.getAttribute(name) ?? "").replaceAll(/&(?:#(\d+)|(\w+));/g, (whole, code, word) =>
    code === undefined ? (named[word] ?? whole) : String.fromCodePoint(Number(code)),
  );
}
