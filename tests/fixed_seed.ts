/** In CI property tests have a fixed seed, so that a commit always gets the same result. Elsewhere they try new inputs. */
if (process.env.CI) (await import("fast-check")).configureGlobal({ seed: 1 });

export {};
