type Labels = Readonly<Record<string, string>>;

interface Series {
  readonly labels: Labels;
  /** Observations in each bucket alone; the last is +Inf. */
  readonly counts: number[];
  sum: number;
}

interface Sample {
  readonly metricName: string;
  readonly labels: Readonly<Record<string, string | number>>;
  readonly value: number;
}

/**
 * A histogram with few series, for a prom-client registry. prom-client's own turns the labels and the bucket's bound
 * into text for each observation, and there is one for every request.
 */
export class Histogram {
  readonly type = "histogram";
  readonly #series: Series[] = [];

  constructor(
    readonly name: string,
    readonly help: string,
    /** Upper bounds, ascending. */
    private readonly bounds: readonly number[],
    private readonly labelNames: readonly string[],
  ) {
    if (labelNames.length === 0) this.#seriesOf({});
  }

  observe(value: number, labels: Labels = {}): void {
    const series = this.#seriesOf(labels);
    let bucket = 0;
    while (value > (this.bounds[bucket] ?? Infinity)) bucket++;
    series.counts[bucket] = (series.counts[bucket] ?? 0) + 1;
    series.sum += value;
  }

  /** Called by the registry at each scrape. */
  get(): { type: string; name: string; help: string; values: Sample[] } {
    const { type, name, help, bounds } = this;
    const values = this.#series.flatMap(({ labels, counts, sum }): Sample[] => {
      let total = 0;
      const buckets = counts.map((count, bucket) => {
        total += count;
        const le = bounds[bucket] ?? "+Inf";
        return { metricName: `${name}_bucket`, labels: { le, ...labels }, value: total };
      });
      return [
        ...buckets,
        { metricName: `${name}_sum`, labels, value: sum },
        { metricName: `${name}_count`, labels, value: total },
      ];
    });
    return { type, name, help, values };
  }

  #seriesOf(labels: Labels): Series {
    // The first series are those of the start, and are hardly used again.
    for (let at = this.#series.length - 1; at >= 0; at--) {
      const known = this.#series[at] as Series;
      if (this.#isSame(known.labels, labels)) return known;
    }
    const series = { labels, counts: new Array<number>(this.bounds.length + 1).fill(0), sum: 0 };
    this.#series.push(series);
    return series;
  }

  #isSame(a: Labels, b: Labels): boolean {
    for (const name of this.labelNames) if (a[name] !== b[name]) return false;
    return true;
  }
}
