/** What changed: regions of the console refresh when one of their topics is poked. */
export type Topic = "pools" | "services" | "layer2" | "bgp" | "speakers" | "configuration" | "history";

/** One page of a longer list. */
export interface Page<Row> {
  rows: Row[];
  total: number;
  page: number;
  pageSize: number;
}
