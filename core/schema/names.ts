/** Rules for metadata of every object (apimachinery pkg/util/validation). */
export const dnsLabelPattern = "[a-z0-9](?:[-a-z0-9]*[a-z0-9])?";
const subdomain = new RegExp(`^${dnsLabelPattern}(\\.${dnsLabelPattern})*$`);
const qualified = /^([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$/;
const partLengthMax = 63;
export const nameLengthMax = 253;
/** Maximum size of all annotations of an object together, keys and values. */
export const annotationsBytesMax = 256 * 1024;

/** RFC 1123 subdomain: the names of most objects. */
export function isDnsSubdomain(name: string): boolean {
  return name.length <= nameLengthMax && subdomain.test(name);
}

/** RFC 1123 label: the names of namespaces. */
export function isDnsLabel(name: string): boolean {
  return name.length <= partLengthMax && !name.includes(".") && subdomain.test(name);
}

/** RFC 1035 label, which begins with a letter: the names of Services. */
export function isDns1035Label(name: string): boolean {
  return isDnsLabel(name) && !/^\d/.test(name);
}

/** `name` or `example.com/name`: the keys of labels and annotations. */
export function isQualifiedName(key: string): boolean {
  const [name = "", prefix, ...rest] = key.split("/").reverse();
  if (rest.length > 0 || (prefix !== undefined && !isDnsSubdomain(prefix))) return false;
  return name.length <= partLengthMax && qualified.test(name);
}

export function isLabelValue(value: string): boolean {
  return value === "" || (value.length <= partLengthMax && qualified.test(value));
}
