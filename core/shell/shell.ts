/** A list stands for several words. */
export type ShellValue = string | number | readonly string[];

const plainWord = /^[\w@%+=:,./-]+$/;

/**
 * A command for a POSIX shell. The literal parts are its syntax, and each value reaches the program as one argument, which
 * the program cannot take for an option. Do not put quotes around a value.
 */
export function shell(literals: readonly string[], ...values: readonly ShellValue[]): string {
  const words = values.map((value) => [value].flat().map(String).map(quoted).join(" "));
  return literals.map((literal, index) => literal + (words[index] ?? "")).join("");
}

function quoted(value: string): string {
  // A terminal acts on a pasted control character before the shell sees the quotes.
  const printable = value.replace(/\p{Cc}/gu, "\ufffd");
  // No name begins with a hyphen, and quotes alone would leave `--server=…` an option.
  const argument = printable.startsWith("-") ? ` ${printable}` : printable;
  // A backslash goes outside the quotes too, because fish reads it as an escape inside them.
  return plainWord.test(argument) ? argument : `'${argument.replace(/['\\]/g, "'\\$&'")}'`;
}
