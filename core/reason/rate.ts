const rateUnits = ["bit/s", "kbit/s", "Mbit/s", "Gbit/s", "Tbit/s"];

/** Formats a rate with two or three digits, such as `840 kbit/s` or `1.2 Gbit/s`. The text is the same in every language. */
export function formatRate(bitsPerSecond: number): string {
  let [value, unit] = [bitsPerSecond, 0];
  for (; value >= 999.5 && unit < rateUnits.length - 1; unit++) value /= 1_000;
  return `${value.toFixed(unit > 0 && value < 9.95 ? 1 : 0)} ${rateUnits[unit]}`;
}
