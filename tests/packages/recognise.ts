/** What a program prints, also if it fails. */
function outputOf(...argv: string[]): string {
  try {
    const { stdout, stderr } = Bun.spawnSync(argv, { env: { ...process.env, LC_ALL: "C" }, timeout: 60_000 });
    return `${stdout}${stderr}`.trim();
  } catch (error) {
    return error.message;
  }
}

/** Whether the first version in a text is in a range of semver. */
function hasVersion(text: string, range: string): boolean {
  const [, minor, patch = ".0"] = /(?:^|[\s"])v?(\d+\.\d+)(\.\d+)?/.exec(text) ?? [];
  return minor !== undefined && Bun.semver.satisfies(minor + patch, range);
}

/** Tells the right program from others of its name. */
export interface Right {
  /** Completes "the tests need". */
  readonly is: string;
  ask(path: string): string;
  accepts(answer: string): boolean;
}

export function version(range: string, ...args: string[]): Right {
  return {
    is: `version ${range}`,
    ask: (path) => outputOf(path, ...args),
    accepts: (answer) => hasVersion(answer, range),
  };
}

export function madeBy(maker: string, flag: string): Right {
  return {
    is: `the one of ${maker}`,
    ask: (path) => outputOf(path, flag),
    accepts: (answer) => answer.includes(maker),
  };
}

export const linkedStatically: Right = {
  is: "one without shared libraries",
  ask: (path) => outputOf("ldd", path).replace(/^linux-vdso.*\s+/, ""),
  accepts: (answer) => /not a dynamic executable|statically linked/.test(answer),
};

/** A sentence, if the file is not the right program. */
export function whatIsWrong(path: string, right: Right): string | undefined {
  const answer = right.ask(path);
  if (right.accepts(answer)) return undefined;
  return `${path} is the wrong program ("${answer.split("\n")[0].slice(0, 100)}"); the tests need ${right.is}.`;
}
