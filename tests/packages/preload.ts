/** Gives a plain `bun test FILE` the same programs as `./run test`. */
if (/\/tests\/(cluster|e2e|guest|integration|released)\//.test(Bun.main))
  (await import("./replace.ts")).restartWithRightPrograms();

export {};
