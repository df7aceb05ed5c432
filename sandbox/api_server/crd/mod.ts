/** CustomResourceDefinitions: their validation, and the kinds that they define. */

export { Conversions, formOf, RemoteConversion } from "./conversions.ts";
export { kindsOf } from "./kinds_of.ts";
export {
  cleanupFinalizer,
  collectionOf,
  definitionSpec,
  definitionStrategy,
  isEstablished,
} from "./strategy.ts";
