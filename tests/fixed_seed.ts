/** Property tests have a fixed seed, so that a commit gets the same result everywhere. `MLBT_SEED` selects another seed. */
import fc from "fast-check";

fc.configureGlobal({ seed: Number(process.env.MLBT_SEED ?? 1) });
