/** The output of an applet, as a parameter so that tests can read it. */
export interface Output {
  stdout(bytes: string | Uint8Array): void | Promise<void>;
  stderr(text: string): void;
}

/** Returns its exit code. */
export type Applet = (args: readonly string[], output: Output) => Promise<number>;
