/** What is wrong with `found`, as the end of a sentence; empty if both have the same items, equally often. */
export function difference(found: readonly string[], wanted: readonly string[]): string {
  const missing = [...wanted];
  const surplus = found.filter(
    (item) => !missing.includes(item) || !missing.splice(missing.indexOf(item), 1),
  );
  const parts = [
    surplus.length > 0 && `wrongly has [${surplus.join("; ")}]`,
    missing.length > 0 && `lacks [${missing.join("; ")}]`,
  ];
  return parts.filter(Boolean).join(" and ");
}
