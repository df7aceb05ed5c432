import type { FieldReader } from "./field_reader.ts";
import type { ConfigResources } from "./types.ts";

/** The kernel's limit for a TCP MD5 key (TCP_MD5SIG_MAXKEYLEN). */
const passwordBytesMax = 80;
/** The type of Secrets with a user name and a password (Kubernetes, "Basic authentication Secret"). */
const secretType = "kubernetes.io/basic-auth";

/** The password of a BGPPeer, from its spec or its Secret; empty if there is none. No issue ever quotes it. */
export function parsePassword(
  spec: FieldReader,
  secretName: string,
  secrets: ConfigResources["secrets"],
): string {
  const written = withoutLineEnd(spec.text("password"));
  if (written !== "" && secretName !== "") {
    spec.reject("password", "rule.peer-two-passwords");
  }
  checkLength(spec, "password", written);
  if (written !== "" || secretName === "" || secrets === undefined) return written;
  return passwordOf(spec, secretName, secrets);
}

/** As in MetalLB the Secret is read from the product's own namespace, whatever `passwordSecret.namespace` is. */
function passwordOf(
  spec: FieldReader,
  name: string,
  secrets: Exclude<ConfigResources["secrets"], undefined>,
): string {
  const reference = spec.object("passwordSecret");
  if ("unreadable" in secrets) {
    reference.reject("name", "rule.peer-secret-unreadable", { name, unreadable: secrets.unreadable });
    return "";
  }
  const secret = secrets.find((each) => each.name === name);
  if (!secret) {
    reference.reject("name", "rule.peer-secret-unknown", { name, secretType });
  } else if (secret.type !== secretType) {
    reference.reject("name", "rule.peer-secret-type", { name, type: secret.type, secretType });
  } else if (secret.password === undefined) {
    reference.reject("name", "rule.peer-secret-no-password", { name });
  } else {
    const password = withoutLineEnd(secret.password);
    checkLength(reference, "name", password);
    return password;
  }
  return "";
}

/** `echo secret | base64` adds a line end, which no router accepts in a password. */
function withoutLineEnd(password: string): string {
  return password.replace(/\r?\n$/, "");
}

function checkLength(spec: FieldReader, field: string, password: string): void {
  const bytes = new TextEncoder().encode(password).length;
  if (bytes <= passwordBytesMax) return;
  spec.reject(field, "rule.peer-password-long", { bytes, passwordBytesMax });
}
