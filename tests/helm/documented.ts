/** Finds the Helm values that a page of the manual gives. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { documents } from "./mod.ts";

type Values = Record<string, unknown>;

const read = (file: string): string => readFileSync(join(import.meta.dir, "..", "..", file), "utf8");
const chartKeys = Object.keys(parse(read("k8s/chart/values.yaml")));
const matches = (page: string, pattern: RegExp): string[] =>
  Array.from(read(page).matchAll(pattern), ([, found = ""]) => found);

/** The values in YAML blocks, including those inside an object of Flux or K3s. */
export function valuesBlocks(page: string): Values[] {
  return matches(page, /^```yaml\n(.*?)^```/gms)
    .flatMap(documents)
    .map((block) => {
      const { values, valuesContent = "" } = block.spec ?? {};
      return values ?? parse(valuesContent) ?? block;
    })
    .filter((values) => chartKeys.some((key) => key in values));
}

/** The values that commands write to the values file. As in a shell, a missing variable is empty. */
export function valuesFiles(page: string, variables: Record<string, string>): Values[] {
  return matches(page, /values\.yaml <<EOF\n(.*?)^EOF/gms).map((text) =>
    parse(text.replaceAll(/\$(\w+)/g, (_, name) => variables[name] ?? "")),
  );
}

/** The arguments of `--set`, and settings in the text such as `speaker.netAdmin: true`, as `key=value`. */
export function settings(page: string): string[] {
  const inText = new RegExp(`\`((?:${chartKeys.join("|")})(?:\\.\\w+)*(?:=|: )[\\w.%-]+)\``, "g");
  return [...matches(page, /--set ([\w.]+=[^\s`]+)/g), ...matches(page, inText)].map((text) =>
    text.replace(": ", "="),
  );
}
