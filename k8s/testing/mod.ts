/** Test doubles for code that uses k8s/: a clock that the test advances, and a client with a script. */
export { FakeClient, keptLog } from "./fake_client.ts";
export { FastClock } from "./fast_clock.ts";
export { ManualClock, settle } from "./manual_clock.ts";
export { MemoryApi } from "./memory_api.ts";
