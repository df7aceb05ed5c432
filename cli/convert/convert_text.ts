import { Document, visit } from "yaml";
import { checkManifests } from "../check/check_manifests.ts";
import { printable } from "../layout.ts";
import type { Environment } from "../translate.ts";
import { translator } from "../translate.ts";
import { convertConfig } from "./convert_config.ts";
import { readInput } from "./read_input.ts";
import { catalogues, losses } from "./texts.ts";

export interface ConvertedText {
  /** The objects, ready for `kubectl apply -f -`; empty where the input holds no configuration. */
  readonly yaml: string;
  /** Lines for the user: `✗` could not be converted or would be rejected, `!` a note. */
  readonly messages: readonly string[];
  /** Everything was converted and would be accepted. */
  readonly isWhole: boolean;
}

const standardNamespace = "metallb-system";

/** Reads the old configuration, converts it, and checks the result as the cluster would. */
export function convertText(
  text: string,
  options: {
    readonly namespace?: string | undefined;
    /** Its locale decides the language of the messages. */
    readonly environment: Environment;
  },
): ConvertedText {
  const { environment } = options;
  const translate = translator(catalogues, environment);
  const input = readInput(text);
  if ("code" in input)
    return { yaml: "", messages: [`✗ ${translate(input.code, input.values)}`], isWhole: false };
  const namespace = options.namespace ?? input.namespace ?? standardNamespace;
  const { manifests, notes } = convertConfig(input.config, namespace);
  const yaml = manifests.map(yamlOf).join("---\n");
  const checked = checkManifests([{ file: "converted", text: yaml }], { namespace, environment }).lines;
  const lost = notes.filter(({ code }) => losses.has(code)).length;
  const rejected = new Set(
    checked.filter(({ severity }) => severity === "error").map(({ object }) => object),
  );
  return {
    yaml,
    messages: [
      ...notes.map(
        ({ path, code, values }) => `${losses.has(code) ? "✗" : "!"} ${path}: ${translate(code, values)}`,
      ),
      ...checked.map(({ severity, object, path, message }) => {
        const place = path === "" || message.startsWith(path) ? object : `${object}: ${path}`;
        return `${severity === "error" ? "✗" : "!"} ${place}: ${message}`;
      }),
      translate("summary", { objects: manifests.length, lost, rejected: rejected.size }),
    ],
    isWhole: lost === 0 && rejected.size === 0,
  };
}

/** A string that a terminal must not see as it is goes in double quotes, where escapes keep its meaning. */
function yamlOf(manifest: object): string {
  const document = new Document(manifest, { compat: "yaml-1.1" });
  visit(document, {
    Scalar(_, scalar) {
      if (typeof scalar.value === "string" && printable(scalar.value) !== scalar.value)
        scalar.type = "QUOTE_DOUBLE";
    },
  });
  return document.toString({ doubleQuotedAsJSON: true }).split("\n").map(printable).join("\n");
}
