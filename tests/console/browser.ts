import { afterAll, afterEach, beforeAll, test as bunTest, expect } from "bun:test";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type BrowserContext, chromium, type Page } from "playwright-core";
import { temporaryDirectory } from "../support/temporary.ts";

/** Chromium without its own user interface, which would cost most of the CPU time. */
const chromiumPath = "/usr/bin/chromium-headless-shell";
/** Longer than `eventually` goes on by default. */
const unwindMs = 35_000;
const hookMs = 120_000;

/** Why browser tests cannot run here; undefined if they can. */
export const noBrowser = existsSync(chromiumPath) ? undefined : `${chromiumPath} is missing`;

export interface Browser {
  context: BrowserContext;
  close(): Promise<void>;
}

interface BrowserOptions {
  javaScriptEnabled?: boolean;
}

const browsers = new Set<Browser>();
/** The function of the current test, until it returns or throws. */
let unfinished: Promise<unknown> | undefined;

/** Playwright would accept a dialog silently, such as the question before a page with input is left. */
const dialogs: string[] = [];

/** Runs an action that must make the browser ask once, and accepts. */
export async function withDialog(action: () => Promise<unknown>): Promise<void> {
  const earlier = dialogs.length;
  await action();
  expect(dialogs.splice(earlier)).toHaveLength(1);
}

/** Lets the next navigation leave the page without a question. */
export async function forgetInput(page: Page): Promise<void> {
  await page.evaluate(() => {
    for (const name of ["data-typed", "data-unsaved"])
      for (const marked of document.querySelectorAll(`[${name}]`)) marked.removeAttribute(name);
  });
}

/** Debian's Chromium with its own profile and no network traffic except on loopback. */
export async function openBrowser(options: BrowserOptions = {}): Promise<Browser> {
  const profile = temporaryDirectory("chromium");
  const context = await chromium.launchPersistentContext(profile, {
    executablePath: join(import.meta.dir, "chromium.sh"),
    headless: true,
    viewport: { width: 1440, height: 900 },
    ...options,
    locale: "en-GB",
    timezoneId: "UTC",
    args: [
      "--no-sandbox",
      "--disable-gpu",
      "--disable-quic",
      "--no-first-run",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
      // Unlike localhost, these names are no secure context.
      "--host-resolver-rules=MAP *.test 127.0.0.1",
      "--no-proxy-server",
    ],
  });
  context.on("dialog", (dialog) => {
    dialogs.push(`${dialog.type()} on ${dialog.page()?.url()}`);
    dialog.accept().catch(() => {});
  });
  const browser = {
    context,
    async close() {
      browsers.delete(browser);
      await context.close();
      rmSync(profile, { recursive: true, force: true });
      expect(dialogs.splice(0), "no dialog was expected").toEqual([]);
    },
  };
  browsers.add(browser);
  return browser;
}

/**
 * One browser for the tests of a `describe`, which take `test` from this file. Call it before the other hooks.
 *
 * Bun lets a test that timed out run on beside the next one. Closing its pages makes it throw instead.
 * Tests that share a page get it from `onPage`: at the start, and a new one at the same URL after a timeout.
 */
export function useBrowser(
  onPage?: (page: Page) => void,
  options: BrowserOptions = {},
): Pick<Browser, "context"> {
  let browser: Browser;
  let shared: Page | undefined;

  beforeAll(async () => {
    browser = await openBrowser(options);
    if (!onPage) return;
    shared = await browser.context.newPage();
    onPage(shared);
  }, hookMs);

  afterEach(async () => {
    const timedOut = unfinished;
    if (!timedOut) return;
    unfinished = undefined;
    const old = browser.context.pages();
    // Opened first, because the browser ends without pages.
    const fresh = await browser.context.newPage();
    for (const page of old) await page.close();
    for (const other of browsers) if (other !== browser) await other.close();
    await Promise.race([Promise.allSettled([timedOut]), Bun.sleep(unwindMs)]);
    await browser.context.clearCookies({ name: /language|theme/ });
    if (!shared) return;
    const url = shared.url();
    shared = fresh;
    onPage?.(fresh);
    await fresh.goto(url);
  }, hookMs);

  afterEach(async () => {
    // A page may be loading.
    if (shared) await forgetInput(shared).catch(() => {});
    expect(dialogs.splice(0), "no dialog was expected").toEqual([]);
  }, hookMs);

  afterAll(() => browser?.close(), hookMs);

  return {
    get context() {
      return browser.context;
    },
  };
}

function tracked(define: typeof bunTest) {
  return (name: string, body: (...row: unknown[]) => unknown, timeoutMs?: number) =>
    define(
      name,
      async (...row: unknown[]) => {
        const running = Promise.try(body, ...row);
        unfinished = running;
        try {
          await running;
        } finally {
          if (unfinished === running) unfinished = undefined;
        }
      },
      timeoutMs,
    );
}

/** Bun's `test`, but `useBrowser` sees when it times out. Bun does not tell its hooks. */
export const test = Object.assign(tracked(bunTest), {
  each: (rows: unknown[]) => tracked(bunTest.each(rows)),
  skipIf: (isSkipped: boolean) => tracked(bunTest.skipIf(isSkipped)),
});

/** A function that gives the page a screen of another width without loading it again. A narrow screen is a phone's. */
export async function screenChanger(page: Page): Promise<(width: number) => Promise<void>> {
  const devTools = await page.context().newCDPSession(page);
  return async (width) => {
    await devTools.send("Emulation.setTouchEmulationEnabled", { enabled: width < 600 });
    await page.setViewportSize({ width, height: 800 });
  };
}
