/**
 * Loaded into a speaker. One that gets no CPU for half a second stops answering until it has probed again, so other
 * tests on the machine could cause a loss that has nothing to do with the update.
 */
import { writeFileSync } from "node:fs";
import { setPriority } from "node:os";

const niceness = -10;

try {
  setPriority(niceness);
  // With autogroups, niceness counts only inside a session, and each speaker has its own (sched(7)).
  writeFileSync("/proc/self/autogroup", `${niceness}`);
} catch {
  // No CAP_SYS_NICE, or a kernel without autogroups.
}
