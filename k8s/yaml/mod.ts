/**
 * Reads YAML and JSON as kubectl does: manifests, ConfigMaps, kubeconfigs and `excludel2.yaml`.
 *
 * ```ts
 * for (const { value, line, fault } of readDocuments(decodeText(readFileSync("pools.yaml")))) console.log(line, value);
 * ```
 */
export { decodeText } from "./decode_text.ts";
export { readProxyConfig, withStrictArp } from "./proxy_config.ts";
export { readDocuments, readYaml, type YamlDocument, type YamlFault } from "./read_documents.ts";
export { readScalar } from "./scalars.ts";
