/** Test doubles for code that uses k8s/: a clock that the test advances, and a client with a script. */

export { fastClock, ManualClock, settle } from "./clocks.ts";
export { FakeClient, keptLog } from "./fake_client.ts";
export { MemoryApi } from "./memory_api.ts";
