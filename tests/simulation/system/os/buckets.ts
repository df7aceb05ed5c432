/** The sets and maps of a node's bucket tables. What the rules do with them is tested on the real kernel. */
export class Buckets {
  /** By `table name`. */
  readonly #maps = new Map<string, Map<string, string>>();

  run(table: string, script: string): void {
    for (const line of table.endsWith("buckets") ? script.split("\n") : []) {
      const [verb, kind, , , name] = line.split(" ");
      if (`${verb} ${kind}` === "delete table")
        for (const key of this.#maps.keys()) if (key.startsWith(table)) this.#maps.delete(key);
      if (kind === "map" && verb !== "add") this.#maps.delete(`${table} ${name}`);
      if (kind !== "element") continue;
      const entries = line.slice(line.indexOf("{ ") + 2, -2).split(", ");
      this.#maps.set(
        `${table} ${name}`,
        new Map(entries.map((each) => each.replace(/ timeout \w+/, "").split(" : "))),
      );
    }
  }

  /** The address of the node in that map; undefined if it has none. */
  gateway(
    address: string,
    port: number,
    map: "owner" | "first" | "next",
    bucket: number,
  ): string | undefined {
    const table = `${address.includes(":") ? "ip6" : "ip"} metallb_buckets`;
    const name = this.#maps.get(`${table} ports`)?.get(`${address} . tcp . ${port}`)?.replace("jump ", "");
    return this.#maps.get(`${table} ${name}_${map}`)?.get(`${bucket}`);
  }

  clear(): void {
    this.#maps.clear();
  }
}
