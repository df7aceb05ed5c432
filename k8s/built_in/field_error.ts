/**
 * An error in one field of an object, worded like a Kubernetes API server's (apimachinery
 * `pkg/util/validation/field`): kubectl prints it unchanged.
 */
export interface FieldError {
  /** Reason of the cause in the Status object, such as `FieldValueRequired`. */
  readonly reason: string;
  /** Path such as `spec.ports[0].port`; empty for the whole object. */
  readonly field: string;
  /** Without the path. */
  readonly message: string;
}

/** Its message has the parts that are not empty. */
function fieldError(reason: string, field: string, ...parts: string[]): FieldError {
  return { reason, field, message: parts.filter(Boolean).join(": ") };
}

export function required(field: string, detail = ""): FieldError {
  return fieldError("FieldValueRequired", field, "Required value", detail);
}

export function invalid(field: string, value: unknown, detail: string): FieldError {
  return fieldError("FieldValueInvalid", field, "Invalid value", quoted(value), detail);
}

/** A value of the wrong JSON type; `value` is the name of the actual type. */
export function typeInvalid(field: string, value: unknown, detail: string): FieldError {
  return { ...invalid(field, value, detail), reason: "FieldValueTypeInvalid" };
}

export function notSupported(field: string, value: unknown, supported: readonly unknown[]): FieldError {
  const list = supported.map(quoted).join(", ");
  return fieldError(
    "FieldValueNotSupported",
    field,
    `Unsupported value: ${quoted(value)}: supported values: ${list}`,
  );
}

export function duplicate(field: string, value: unknown): FieldError {
  return fieldError("FieldValueDuplicate", field, `Duplicate value: ${quoted(value)}`);
}

export function forbidden(field: string, detail: string): FieldError {
  return fieldError("FieldValueForbidden", field, "Forbidden", detail);
}

export function tooLong(field: string, maxBytes: number): FieldError {
  return fieldError("FieldValueTooLong", field, `Too long: may not be more than ${maxBytes} bytes`);
}

export function tooMany(field: string, actual: number, max: number): FieldError {
  return fieldError("FieldValueTooMany", field, `Too many: ${actual}: must have at most ${max} items`);
}

/** `path: message`, as kubectl shows it. */
export function fieldErrorText({ field, message }: FieldError): string {
  return field === "" ? message : `${field}: ${message}`;
}

function quoted(value: unknown): string {
  if (value === undefined) return "null";
  return typeof value === "bigint" ? String(value) : JSON.stringify(value);
}
