import type { Invariants } from "../invariants/mod.ts";
import type { World } from "../world/world.ts";

/** During the work, every address keeps its announcer and is answered, and no router gets an UPDATE. */
export async function expectNoChange(
  { routers, scheduler }: World,
  invariants: Invariants,
  work: () => Promise<void>,
): Promise<void> {
  using undo = new DisposableStack();
  for (const router of routers) {
    const { onUpdate } = router;
    undo.defer(() => Object.assign(router, { onUpdate }));
    router.onUpdate = ({ name }) => scheduler.fail("stays", `${name} has changed a route`);
  }
  invariants.forgetPast();
  invariants.announcers.isSteady = true;
  await work();
  invariants.announcers.isSteady = false;
}
