import { expect, test } from "bun:test";
import { promisePages, withPromises } from "./promise_pages.ts";
import { faultPromises, stepPromises } from "./promises.ts";

test.each(Object.entries(promisePages))(
  "the promises in %s are those that the tests use",
  async (language, path) => {
    const page = await Bun.file(path).text();
    expect(page, 'run "bun run rendered"').toBe(withPromises(page, language));
    for (const { fault, step } of Object.values({ ...faultPromises, ...stepPromises }))
      expect(page).toContain(`| ${(fault ?? step)[language]} |`);
  },
);
