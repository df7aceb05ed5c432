import { Instrumenter } from "@stryker-mutator/instrumenter";

export interface Mutant {
  readonly id: number;
  /** Mutants of one expression or statement share a site: a test reaches all of them or none. */
  readonly site: number;
  readonly path: string;
  readonly line: number;
  readonly column: number;
  readonly original: string;
  readonly replacement: string;
}

export interface Instrumented {
  /** By absolute path. The code expects `activeMutant` and `reachSite` in its scope. */
  readonly sources: ReadonlyMap<string, string>;
  readonly mutants: readonly Mutant[];
}

type Logger = ConstructorParameters<typeof Instrumenter>[0];
type Position = { readonly line: number; readonly column: number };

const silent = new Proxy({} as Logger, { get: () => () => false });

/** Compiles all of Stryker's mutants into the sources, each behind a switch. Writes no file. */
export async function instrument(paths: readonly string[]): Promise<Instrumented> {
  const originals = new Map<string, string>();
  for (const path of paths) originals.set(path, await Bun.file(path).text());
  const { files, mutants } = await new Instrumenter(silent).instrument(
    [...originals].map(([name, content]) => ({ name, content, mutate: true })),
    { plugins: null, excludedMutations: [], ignorers: [], noHeader: true },
  );
  const sites = new Map<number, number>();
  const sources = new Map(files.map(({ name, content }) => [name, withNumberedSwitches(content, sites)]));
  return {
    sources,
    mutants: mutants.map(({ id, fileName: path, location: { start, end }, replacement }): Mutant => {
      const site = sites.get(Number(id));
      if (site === undefined) throw new Error(`Cannot find Stryker's switch for mutant ${id} in ${path}`);
      const original = textBetween(originals.get(path) ?? "", start, end);
      const position = { line: start.line + 1, column: start.column + 1 };
      return { id: Number(id), site, path, ...position, original, replacement };
    }),
  };
}

/** Stryker's own switches look up strings, which is too slow for simulations. */
function withNumberedSwitches(code: string, sites: Map<number, number>): string {
  return code
    .replace(/stryMutAct_\w+\("(\d+)"\)/g, "(activeMutant === $1)")
    .replace(/stryCov_\w+\(("(\d+)"[^)]*)\)/g, (_, ids: string, first: string) => {
      for (const [id] of ids.matchAll(/\d+/g)) sites.set(Number(id), Number(first));
      return `reachSite(${first})`;
    });
}

function textBetween(text: string, start: Position, end: Position): string {
  const lines = text.split("\n");
  const last = lines[end.line]?.slice(0, end.column);
  return [...lines.slice(start.line, end.line), last].join("\n").slice(start.column);
}
