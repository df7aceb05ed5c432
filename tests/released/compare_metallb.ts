/** Prints what a source tree of MetalLB has and we lack: `bun tests/released/compare_metallb.ts FOLDER`. */
import { readFileSync } from "node:fs";
import { parse } from "yaml";
import schema from "../../k8s/chart/values.schema.json" with { type: "json" };
import { flagFacts } from "./facts/command_line.ts";
import { leavesOf, valueFacts } from "./facts/leaves.ts";
import { todaysTree } from "./release.ts";

const [theirs] = process.argv.slice(2);
if (!theirs) throw new Error("Name the folder with MetalLB's source.");

function read(cwd: string, pattern: string): string[] {
  const files = [...new Bun.Glob(pattern).scanSync({ cwd, absolute: true })];
  if (files.length === 0) throw new Error(`${cwd} has no file ${pattern}.`);
  return files.filter((file) => !/_test\.\w+$/.test(file)).map((file) => readFileSync(file, "utf8"));
}

function matches(texts: string[], pattern: RegExp): string[] {
  return [...texts.join("\n").matchAll(pattern)].map(([, name = ""]) => name);
}

function compare(subject: string, found: string[], isOurs: (name: string) => boolean): void {
  const names = [...new Set(found)].sort();
  if (names.length === 0) throw new Error(`Found no ${subject}: MetalLB declares them in another way now.`);
  const lacking = names.filter((name) => !isOurs(name));
  console.log([`${subject}: we lack ${lacking.length} of ${names.length}`, ...lacking].join("\n  "));
}

/** Types, limits, defaults and rules, without the texts. */
function fieldFacts(definition: string): string[] {
  const { names, versions } = parse(definition).spec;
  return versions
    .flatMap(({ name, schema }) => valueFacts(`${names.kind} ${name}`, schema.openAPIV3Schema))
    .filter((fact: string) => !/\.(description|message) = /.test(fact))
    .map((fact: string) => fact.replaceAll(".properties", ""));
}

interface Schema {
  properties?: Record<string, Schema>;
}

function isInSchema({ properties }: Schema, [key, ...rest]: string[]): boolean {
  if (!properties || key === undefined) return true;
  return properties[key] !== undefined && isInSchema(properties[key], rest);
}

const fields = new Set(read(todaysTree, "k8s/crds/*s.yaml").flatMap(fieldFacts));
compare("facts about fields", read(theirs, "config/crd/bases/*.yaml").flatMap(fieldFacts), (fact) =>
  fields.has(fact),
);

const flags = (await flagFacts(todaysTree)).join("\n");
for (const part of ["controller", "speaker"]) {
  const names = matches(read(theirs, `${part}/*.go`), /\bflag\.\w+\((?:&\S+ )?"([\w-]+)"/g);
  compare(`flags of the ${part}`, names, (name) => flags.includes(`metallb ${part} --${name}:`));
}

const source = read(theirs, "{controller,speaker,internal}/**/*.go");
const variables = matches(read(todaysTree, "cli/parts/*.ts"), /"([A-Z\d_]+)"/g);
compare("variables", matches(source, /(?:Getenv|LookupEnv)\("(\w+)"/g), (name) => variables.includes(name));

const values = [
  ...read(theirs, "charts/metallb/values.yaml").flatMap((text) =>
    leavesOf(parse(text)).map(([path]) => path),
  ),
  ...matches(read(theirs, "charts/metallb/templates/*"), /\.Values([.\w]+)/g),
];
compare("values", values, (path) => isInSchema(schema, path.match(/[\w-]+/g) ?? []));

const released = read(import.meta.dir, "recorded/interfaces/metrics.txt").join("\n");
const metrics = matches(source, /Name: +"(\w+)",\s+Help:/g);
compare("metrics", metrics, (name) => released.includes(`_${name} `));
